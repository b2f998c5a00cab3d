package sitelink

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/siteorder"
)

// HopsMax bounds the route that an inquiry follows.
const HopsMax = 16

// Inquiry asks a bucket what it holds of a sender. Only a bucket whose Pairing has Receipts takes one.
type Inquiry struct {
	From   siteorder.Site `json:"from,string"`
	Prefix string         `json:"prefix,omitempty"`
	Renew  *Renewal       `json:"renew,omitempty"`
	// Back asks for Answer.Back.
	Back bool `json:"back,omitempty"`
	// Around is to how many further buckets of a ring the question for Back may be passed.
	Around int `json:"around,omitempty"`
	// Via asks for Answer.Route. It has the sites that the question has passed.
	Via []Hop `json:"via,omitempty"`
}

// Renewal is a new receipt. It is stored only if Replaces and Map are still as an earlier Answer gave them.
type Renewal struct {
	Replaces control.Receipt `json:"replaces"`
	Map      ais.MapVersion  `json:"map"`
	Serial   int64           `json:"serial,string"`
	Note     string          `json:"note"`
	// GovernsSeconds is for how long the bucket leaves the expiry of its copies to the sender.
	GovernsSeconds int64 `json:"governs_seconds,omitempty"`
	First          bool  `json:"first,omitempty"` // as in control.ReceiptPut
}

// Answer answers an Inquiry, after its renewal.
type Answer struct {
	Pairing Pairing         `json:"pairing"` // without the settings
	Receipt control.Receipt `json:"receipt"`
	Map     ais.MapVersion  `json:"map"`
	Others  bool            `json:"others,omitempty"` // another sender has a receipt for the prefix
	Back    *Direction      `json:"back,omitempty"`   // of the bucket that replicates to the sender, or nil
	Route   Route           `json:"route,omitzero"`
	// OthersSerial is the highest serial number of those other receipts. Release 0.6.0 does not tell it.
	OthersSerial int64 `json:"others_serial,string,omitempty"`
}

// Direction is how far a bucket's own replication is.
type Direction struct {
	Site siteorder.Site `json:"site,string"`

	State     string `json:"state"`            // as in its status
	Confirmed int64  `json:"confirmed,string"` // the serial number of the last receipt that it knows to be stored
	Losses    string `json:"losses"`           // of its destination, as it knows them
	Lagging   bool   `json:"lagging"`          // it fails, is far behind, or sends old changes again
}

// Route is the buckets that get a change after one, in order. It ends at the first that the inquiry has passed.
type Route struct {
	Hops   []Hop `json:"hops,omitempty"`
	Broken bool  `json:"broken,omitempty"` // it goes on, but the next site has not answered
}

// Hop is a bucket on a route.
type Hop struct {
	Site    siteorder.Site `json:"site,string"`
	Current bool           `json:"current,omitempty"` // it is known to get only current objects from the one before
}

// Outbound is the replication of this cluster's buckets. replicate.Needs implements it.
type Outbound interface {
	Direction(ctx context.Context, v *control.View, b *ais.Bucket) *Direction
	Around(ctx context.Context, v *control.View, b *ais.Bucket, q Inquiry) *Direction
	Route(ctx context.Context, v *control.View, b *ais.Bucket, via []Hop) Route
}

// Inquire sends an inquiry to the other bucket.
func (l *Link) Inquire(ctx context.Context, q Inquiry) (a Answer, err error) {
	text, _ := json.Marshal(q) // no field can fail
	err = l.persist(ctx, func() error {
		return l.Bucket.REST(ctx, http.MethodPost, l.pairingPath(), "", bytes.NewReader(text), int64(len(text)), &a)
	})
	return a, err
}

// Answer serves an inquiry.
func (r *Receiver) Answer(ctx context.Context, who Rights, b *ais.Bucket, q Inquiry) (Answer, error) {
	if err := who.AllowReceipt(b); err != nil {
		return Answer{}, err
	}
	if len(q.Via) > HopsMax || q.Around > HopsMax {
		return Answer{}, ais.Errorf(ais.Invalid, "a route has at most %d sites", HopsMax)
	}
	if q.Renew != nil {
		if err := r.renew(ctx, who, b, q); err != nil {
			return Answer{}, err
		}
	}
	v := r.View()
	a := Answer{Pairing: identify(v, b), Receipt: v.Receipt(b.ID, uint64(q.From)), Map: v.Map().Version()}
	r.complete(&a.Pairing, who, b)
	for _, other := range v.Receipts(b.ID) {
		if other.From != uint64(q.From) && other.Prefix == q.Prefix {
			a.Others = true
			a.OthersSerial = max(a.OthersSerial, other.Serial)
		}
	}
	if q.Back && a.Pairing.Peer == q.From {
		a.Back = r.Outbound.Direction(ctx, v, b)
	} else if q.Back && q.Around > 0 {
		a.Back = r.Outbound.Around(ctx, v, b, q)
	}
	if len(q.Via) > 0 {
		a.Route = r.Outbound.Route(ctx, v, b, q.Via)
	}
	return a, nil
}

// renew stores a receipt. One that is refused as outdated is no error: the answer shows what the bucket has.
func (r *Receiver) renew(ctx context.Context, who Rights, b *ais.Bucket, q Inquiry) error {
	n := q.Renew
	c := control.ReceiptPut{Bucket: b.ID, Replaces: n.Replaces, First: n.First,
		Receipt: control.Receipt{From: uint64(q.From), Prefix: q.Prefix, Serial: n.Serial, Note: n.Note, Map: n.Map}}
	if n.GovernsSeconds > 0 && who.AllowSender(b, "*") == nil { // the right to write must not stop lifecycle rules
		c.Receipt.GovernsUnix = r.Time.Latest().Unix() + n.GovernsSeconds
	}
	_, _, err := r.Propose(ctx, c)
	if ais.IsKind(err, ais.Precondition) {
		return nil
	}
	return err
}
