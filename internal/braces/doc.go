// Package braces expands brace templates, such as shard-{000..999}.tar, into names.
//
//	{1..3}        1, 2, 3
//	{008..010}    008, 009, 010: a bound with a leading zero sets the width
//	{0..10..5}    0, 5, 10
//	{3..1}        3, 2, 1
//	{train,val}   train, val
//
// A template may have several groups, of which the last varies fastest, as in a shell. Groups do not nest. A backslash makes
// the next brace, comma or backslash an ordinary character. Names are computed on demand, so a large template costs no memory.
package braces
