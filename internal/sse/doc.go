// Package sse encrypts the bytes of objects where they are stored: what lies on disk is of no use without a key.
//
// Every object has a data key of its own, 32 random bytes. The bytes are encrypted by AES-256-CTR, so they keep their
// number and their places: ranges, parts and lists know nothing of it, and whoever moves an object moves its bytes as they are. The
// data key lies with the object, sealed, in its *envelope* (ais.Attributes.Encryption):
//
//	client's bytes ─→ digests ─→ CTR ─→ store            root key of the cluster, or the customer's key
//	                              │                                     │ HKDF, bound to the head of the envelope
//	                          piece key ←─ HKDF ─ data key ─ AES-GCM ─→ envelope
//
// # No keystream twice
//
// An object that was sent at once is one *piece*, and its data key is new. The parts of an upload share a data key, and a part may
// be sent again: so each is encrypted by a key derived from the data key and the id of the write that holds it, which the
// store never gives twice. A reader needs these ids. The store knows them, and adds them to the envelope when an object is
// opened (Carry): from then on the envelope says all, and is right for a copy of the bytes made in one write, too.
//
// # Envelope
//
// Little-endian. The head, up to the sealed key, is bound to it: another method, key id or context opens nothing.
//
//	offset  size  field
//	0       1     layout, 1
//	1       1     method: 1 key of the cluster, 2 named key, 3 customer's key
//	2       1     flags: 1 in pieces, 2 bucket key
//	3       1     zero
//	4       4     number of the root key; from 1<<31 if a key service wraps it; 0 with a customer's key
//	8       16    salt, random
//	24      2     length of the key id
//	26      2     length of the context
//	28      …     key id, context
//	        60    data key, sealed: nonce (12), ciphertext (32), tag (16)
//	        …     pieces, if they have been added: their number, then for each the difference of its size, and of both halves of its
//	              write id (big-endian), from those of the piece before; all as varints, the differences signed
//
// Nothing of a customer's key is kept but what it has sealed: whether a key is the right one shows when it opens the data key.
//
// # What it does not do
//
// It hides; it does not prove. Damage by accident is found by the hashes of the store. Who can write to the disks can do
// harm with or without it.
//
// The package has no goroutines and no locks.
package sse
