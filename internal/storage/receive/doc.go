// Package receive stores the body of a write that arrives from its home, extent by extent.
package receive
