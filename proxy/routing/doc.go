// Package routing connects the gateway to the cluster. Package proxy decides what to do with a request; this package
// tells it which nodes serve a key (Places), carries requests to them (Peers), and admits the requests that other
// gateways send here (Forwarded).
//
// All types are safe for concurrent use and start no goroutine.
package routing
