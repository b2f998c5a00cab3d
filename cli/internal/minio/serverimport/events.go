package serverimport

import (
	"encoding/xml"
	"slices"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/notify"
)

// readEvents keeps the rules whose destination the cluster has, with the events that it knows.
func (s *settings) readEvents(text []byte) ([]byte, error) {
	source, err := notify.Parse(text)
	if err != nil {
		return nil, err
	}
	hooks, _ := notify.ParseWebhooks(s.config[control.NotifyWebhooks]) // the cluster has checked both
	brokers, _ := notify.ParseBrokers(s.config[control.NotifyBrokers])
	check := func(rules ...notify.Rule) error {
		return (&notify.Configuration{Rules: slices.Clone(rules)}).CheckWith(hooks, brokers)
	}
	for _, other := range source.Others {
		s.lose("a %s is left out", other.XMLName.Local)
	}
	var kept notify.Configuration
	for _, r := range source.Rules {
		if check(notify.Rule{Queue: r.Queue, Events: []string{notify.CreatedPut}}) != nil {
			s.lose("the rule for %s is left out: define a destination of this name in notify.webhooks or notify.brokers before the final run", r.Queue)
			continue
		}
		r.Events = slices.DeleteFunc(r.Events, func(event string) bool {
			unknown := check(notify.Rule{Queue: r.Queue, Events: []string{event}}) != nil
			if unknown {
				s.lose("ais has no event %s", event)
			}
			return unknown
		})
		if r.Filter != nil && len(r.Filter.Rules) == 0 {
			r.Filter = nil
		}
		if err := check(append(kept.Rules, r)...); err != nil {
			s.lose("the rule for %s is left out: %v", r.Queue, err)
			continue
		}
		kept.Rules = append(kept.Rules, r)
	}
	if len(kept.Rules) == 0 {
		return nil, nil
	}
	if err := kept.CheckWith(hooks, brokers); err != nil { // it names the rules
		return nil, err
	}
	return xml.Marshal(kept)
}
