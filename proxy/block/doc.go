// Package block makes a node an iSCSI portal and the owner of block devices.
//
//	initiator ── login ──► portal, on any proxy ── redirect ──► access listener of the owner
//	                                                                │ package iscsi, package scsi
//	                                                                ▼
//	                                                     package chunk ──► the homes of the chunks
//
// The control state says which node owns a device. Service.Run follows it: it announces this node's listeners, claims
// its share of the devices that have no live owner, and opens and closes their logical units. It owns all goroutines.
// Nothing here is needed for safety or survives a crash; the homes check the token of every request.
// docs/internals/block.md describes the design.
package block
