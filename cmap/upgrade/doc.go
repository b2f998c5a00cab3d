// Package upgrade decides when a cluster's command level rises.
//
//	Finalized --a node is upgraded--> InProgress --the last node is upgraded--> Reversible --Finalize--> Finalized
//	                                      ^------------a node goes back-------------'
//
// The phase follows from the map and the level, and is not stored. Only the date on which a cluster became Reversible
// is. The primary's Finalizer records it, and Due clears it in every other phase, so that each upgrade gets a full period.
package upgrade
