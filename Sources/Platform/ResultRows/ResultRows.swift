// ResultRows: the code of Findings that runs once for every row of a table, or for every site in every window. Findings exports it.
