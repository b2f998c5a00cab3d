// Package report tells how a node fares: to other nodes for the REST API, to load balancers as readiness, and to Prometheus
// as the node's part in the cluster. It changes nothing and stores nothing.
package report
