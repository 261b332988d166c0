// Reporting: writes what studies find, as tables, result folders, a database, charts and pages.
