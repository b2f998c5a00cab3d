// Package readcount counts how often one node has read the keys of a bucket, in bounded memory.
//
// A full table subtracts one read from every key, and forgets those without any (Misra and Gries, "Finding repeated
// elements"). A count is thus too low by at most the total divided by the size of the table, so frequent keys stay.
//
// The package starts no goroutines, and stores nothing.
package readcount
