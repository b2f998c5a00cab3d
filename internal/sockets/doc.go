// Package sockets is the network of a machine, behind an interface that a simulation can implement.
package sockets
