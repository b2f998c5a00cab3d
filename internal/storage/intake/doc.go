// Package intake copies records, and the extents that they refer to, into a store from another disk or node. Backfill,
// resilver and repair use it.
package intake
