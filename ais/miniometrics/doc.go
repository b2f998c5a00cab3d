// Package miniometrics serves a node's metrics at MinIO's paths, with MinIO's most used series beside them, so that existing
// alerts and dashboards go on working. It computes those at each scrape from the node's own metrics and from the cluster's disks,
// and keeps no state. The names and labels are known from scraping MinIO.
package miniometrics
