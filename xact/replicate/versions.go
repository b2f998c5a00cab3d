package replicate

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/siteorder"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/xact/replicate/sitelink"
)

// pairedSender carries out an order for a paired bucket.
type pairedSender struct {
	*sender
	link *sitelink.Link
}

func (s *sender) paired() pairedSender {
	return pairedSender{s, &sitelink.Link{Bucket: s.to.Bucket, From: sitelink.SiteOf(s.env.State.View(), s.bucket), To: siteorder.Site(s.Peer),
		Policy: sitelink.PolicyOf(s.bucket), Pace: s.pace}}
}

// nounUncovered marks a delete marker that the destination takes only after the versions below it.
const nounUncovered ais.Noun = "uncovered"

// sync offers the changed records of a key. A record that fails does not hold up the others.
func (s pairedSender) sync(ctx context.Context, it item) (worst error) {
	if s.Overwrite { // no other late request can undo anything
		ctx = s.to.writing(ctx)
	}
	if !it.Listed && len(it.Versions) == 1 && ais.Stamp(it.Deleted).IsZero() { // a single write needs the history only to confirm a skip
		o := sitelink.Offer{Record: siteorder.Record{Kind: siteorder.Data, Version: it.Versions[0]}, Key: it.Name, Overwrite: s.Overwrite, Latest: true}
		if err := s.offer(ctx, o, false); ais.NounOf(err) != nounSkipped {
			return err
		}
	}
	h, err := s.Store.History(ctx, s.bucket, it.Name)
	if err != nil {
		return err
	}
	// Oldest first, so that no deletion of a marker uncovers a version that is deleted too.
	slices.SortFunc(h.Records, func(a, b siteorder.Record) int { return a.Created.Compare(b.Created) })
	newest := h.Newest()
	var offers []sitelink.Offer
	for _, r := range h.Records {
		// A deletion counts only once the feed has reported it, which proves that no removal of the bucket has made it.
		if !it.Listed && !slices.Contains(it.Versions, [16]byte(r.Version)) || r.Kind == siteorder.Tombstone && ais.Stamp(it.Deleted).Less(r.Modified) {
			continue
		}
		offers = append(offers, sitelink.Offer{Record: r, Key: it.Name, Overwrite: s.Overwrite, Latest: r == newest, Covers: r.Kind == siteorder.Marker && !it.Listed && h.Covers(r)})
	}
	var later error // of the newest version, which a tombstone above it may yet uncover
	for len(offers) > 0 {
		batch := offers[:together(offers)]
		offers = offers[len(batch):]
		for i, err := range flow.Map(len(batch), len(batch), func(i int) error { return s.offer(ctx, batch[i], it.Listed) }) {
			switch {
			case ais.NounOf(err) == nounDeferred:
				return err
			case ais.NounOf(err) == nounUncovered:
				it.Listed = true
				return s.sync(ctx, it)
			case batch[i].Latest && ais.NounOf(err) == nounSkipped:
				later = err
			default:
				worst = worse(worst, err)
			}
		}
	}
	if later != nil && h.Records[len(h.Records)-1] != newest {
		later = s.offer(ctx, sitelink.Offer{Record: newest, Key: it.Name, Overwrite: s.Overwrite, Latest: true}, true)
	}
	return worse(worst, later)
}

// versionsAtOnce bounds the requests for one key, each of which holds at most an inline object.
const versionsAtOnce = 8

// together returns how many of the first offers may be in flight at once. Only noncurrent data can arrive in any order.
func together(offers []sitelink.Offer) (count int) {
	for count < min(len(offers), versionsAtOnce) && offers[count].Kind == siteorder.Data && !offers[count].Latest {
		count++
	}
	return max(count, 1)
}

// worse prefers a failure to a skip, because only that is retried.
func worse(a, b error) error {
	if a == nil || b != nil && ais.NounOf(a) == nounSkipped {
		return b
	}
	return a
}

// offer brings one record to the destination.
func (s pairedSender) offer(ctx context.Context, o sitelink.Offer, again bool) (err error) {
	var reply sitelink.Reply
	if o.Kind == siteorder.Data {
		reply, err = s.offerData(ctx, o, again || s.Again)
	} else {
		o.Ask = o.Kind == siteorder.Tombstone && !s.witnessed(o.Modified)
		reply, err = s.link.Offer(ctx, &o)
	}
	switch {
	case err != nil:
		return err
	case reply.Result == sitelink.Stored:
		s.sent(0)
	case reply.Result == sitelink.Wanted && o.Ask:
		return skip("it was deleted while no deletion was replicated, and its copy was kept: --prune deletes that")
	case reply.Result == sitelink.Wanted && o.Covers:
		return ais.NounErrorf(ais.Precondition, nounUncovered, "the destination lacks the versions below the delete marker")
	case reply.Result == sitelink.Wanted:
		return ais.Errorf(ais.Internal, "the destination has not stored version %s", o.Version)
	case reply.Result == sitelink.Locked:
		return skip("version " + o.Version.String() + " is locked at the destination, and was kept as it is")
	case reply.Result == sitelink.Newer && !s.Mutual:
		return skip("the destination has a later change, which was kept: replicate in both directions, or undo it with --resync")
	}
	return nil
}

func (s pairedSender) offerData(ctx context.Context, o sitelink.Offer, again bool) (reply sitelink.Reply, err error) {
	o.Content, err = s.Store.Open(ctx, s.bucket, o.Key, &o.Version)
	if ais.IsKind(err, ais.NotFound) && ais.NounOf(err) != ais.NounBucket {
		return reply, nil // the feed reports what has replaced it
	} else if err != nil {
		return reply, err
	}
	defer func() { _ = o.Content.Close() }() // it was only read
	object := o.Content.Object()
	if siteorder.LineageOf(&object.Attributes).EqualTo == s.link.To && feed.Position(s.ReturnUpTo).Less(feed.PositionOf(object.Modified, 0)) {
		return reply, nil
	}
	o.Record, o.Latest = siteorder.RecordOf(object), o.Latest && object.Latest
	if r, ok := o.Content.(interface{ Parts() []ais.PartInfo }); ok {
		if parts := r.Parts(); len(parts) > 0 && parts[0].Number > 0 {
			o.Parts = parts
		}
	}
	obstacle := s.mayUpload(object)
	if again || obstacle != nil || o.Parts != nil || object.Size > ais.InlineMax || object.Attributes.Lineage != "" {
		first := o
		if obstacle != nil {
			first.Parts = nil // so that no upload is opened
		}
		if reply, err = s.link.Offer(ctx, &first); err != nil || reply.Result != sitelink.Wanted {
			return reply, err
		}
	}
	if obstacle != nil {
		return reply, obstacle
	}
	if o.Content, err = s.decrypted(o.Content); err != nil {
		return reply, err
	}
	if reply, err = s.link.Send(ctx, &o, reply.Parts); err == nil {
		s.bytes.Add(object.Size)
	}
	return reply, err
}

// decrypted returns a reader of the plain bytes, unless the key is a customer's. After an error it returns r.
func (s *sender) decrypted(r ais.ObjectReader) (ais.ObjectReader, error) {
	a := &r.Object().Attributes
	if len(a.Encryption) == 0 || ofCustomer(a) {
		return r, nil
	}
	envelope, err := sse.Decode(a.Encryption)
	if err != nil {
		return r, err
	}
	key, err := s.Envelopes.OpenEnvelope(a.Encryption)
	if err != nil {
		return r, err
	}
	plain, err := sse.Read(r, envelope, key)
	if err != nil {
		key.Wipe()
		return r, err
	}
	return plain, nil
}

func ofCustomer(a *ais.Attributes) bool {
	if len(a.Encryption) == 0 {
		return false
	}
	e, err := sse.Decode(a.Encryption)
	return err == nil && e.Method == sse.Customer
}
