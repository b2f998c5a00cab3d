// Package stripe is the layout of a coded set that is written while its records arrive.
//
// The records form one sequence, the stripe, whose blocks are dealt to the data shards in turn. The shards therefore
// fill evenly whatever the sizes of the records, and parity can be computed row by row.
//
//	         shard 0   shard 1   parity
//	row 0  │ block 0 │ block 1 │   ·   │
//	row 1  │ block 2 │ block 3 │   ·   │
//	row 2  │ 4 │       0 │       · │       the last row is as wide as its first block, in whole pages
//
// A stripe has a volume id and no file. The package has no I/O and no state.
package stripe
