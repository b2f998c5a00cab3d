// Package flow has the two forms of waiting that all parts share: sleeping under a context, and running calls in parallel.
//
// Map is the fan-out; the others are made of it. They return only when every call has ended.
package flow
