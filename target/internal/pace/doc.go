// Package pace makes a backfill or a resilver yield to clients, by moving data in small steps with rests between them.
package pace
