// Linking this target into an executable keeps OpenBLAS from starting threads. There is nothing to call.
