// Package broker publishes events to Kafka, NATS JetStream and AMQP. It implements notify.Publisher.
//
//	notify's worker ─► Publisher ─► session (kafka, jetStream or amqp) ─► dialer ─► sockets.Network
//
// A Publisher connects when it has a batch and no session, and drops its session after any failure but a refusal. So no
// library's limit on reconnections applies, and an unreachable broker costs nothing until there is an event for it.
// A message counts as delivered only when the broker's reply proves that it is stored.
//
// The goroutines of the libraries end with their session.
package broker
