// PageLayout: lays out the HTML pages, and the charts that have few points. Reporting draws the lines over time.
