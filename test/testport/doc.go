// Package testport gives tests ports for the nodes that they start.
package testport
