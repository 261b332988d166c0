// PlatformCore: the streaming platform assembled. A scenario becomes a world of edge sites and what they share: caches
// above them, the origin, services, the cluster that keeps positions, ingest. Library users import it through Platform.
