// Package pdu reads and writes the protocol data units of iSCSI (RFC 7143, section 11).
//
//	header (48 bytes) | additional headers | header digest | data | padding to 4 bytes | data digest
//
// Digests are CRC32C, and present only if the login agreed on them. Data that is empty has no digest.
package pdu
