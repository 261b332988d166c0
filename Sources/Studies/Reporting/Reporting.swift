// Reporting: writes what studies find, as tables, result folders, a database and line charts.
