// Package flow has the two forms of waiting that all parts share: sleeping under a context, and running calls in parallel.
//
// Map is the fan-out; Each and Gather add cancellation to it. All three return only when every call has ended.
package flow
