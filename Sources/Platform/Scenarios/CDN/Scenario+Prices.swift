extension Scenario {
  /// The scenario without the prices that only the bill reads; scenarios that are equal in this have the same traffic.
  ///
  /// It keeps the currency, which contracts exist and whose regions they cover, and the prices that steering by cost compares.
  package var withoutPrices: Scenario {
    let steersByCost = cdn.steering?.prefer == .cost
    var plain = self
    plain.cdn.prices = PriceSettings()
    plain.cdn.prices.currency = cdn.prices.currency
    if steersByCost { plain.cdn.prices.egressPerGB = cdn.prices.egressPerGB }
    for (number, provider) in cdn.providers.enumerated() {
      plain.cdn.providers[number].capacityPerGbps = 0
      plain.cdn.providers[number].originPerGB = provider.originPerGB.map { _ in 0 }
      plain.cdn.providers[number].contracts = provider.contracts.map { contract in
        var free = ContractSettings()
        free.regions = contract.regions
        if steersByCost { free.perGB = Array(contract.perGB.prefix(1)) }
        return free
      }
    }
    for (number, link) in network.sharedLinks.enumerated() where link.contract != nil {
      plain.network.sharedLinks[number].contract = ContractSettings()
    }
    // The accounts leave what the origin delivers at a price out of its transit.
    plain.cdn.origin.contract = originProvider.map { origin in
      var contract = ContractSettings()
      contract.perMbps = origin.contracts[0].hasPrice ? 1 : 0
      return contract
    }
    return plain
  }
}
