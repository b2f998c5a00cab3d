package iscsi

import (
	"slices"
	"strings"

	"github.com/ais/ais/proxy/block/pdu"
)

// text answers a text request. A long response is sent in parts, each of which the initiator asks for.
func (s *session) text(h *pdu.Header, data []byte) {
	tag := h.Get(pdu.TaskTag)
	switch transfer := h.Get(pdu.TransferTag); {
	case h.Has(pdu.Continue) || !h.Has(pdu.Final): // SendTargets, the only supported key, needs no second PDU
		s.reject(h, rejectNotSupported)
		return
	case transfer == pdu.NoTag:
		request, err := pdu.ParseText(data)
		if err != nil {
			s.conn.end(err)
			return
		}
		s.unsentText, s.textTag = s.answerText(request).Bytes(), tag
	case len(s.unsentText) == 0 || transfer != s.textCounter || tag != s.textTag:
		s.reject(h, rejectInvalidField)
		return
	}
	part := s.unsentText[:min(len(s.unsentText), s.params.sendSegment)]
	response := pdu.New(pdu.TextResponse, pdu.Final, tag)
	response.Set(pdu.TransferTag, pdu.NoTag)
	if s.unsentText = s.unsentText[len(part):]; len(s.unsentText) > 0 {
		s.textCounter = (s.textCounter + 1) % pdu.NoTag
		response[1] = pdu.Continue
		response.Set(pdu.TransferTag, s.textCounter)
	}
	s.respond(response, part)
}

func (s *session) answerText(request pdu.Text) (answer pdu.Text) {
	listed := false
	for _, p := range request {
		switch name := strings.ToLower(p.Value); {
		case p.Key != "SendTargets" || listed || s.nexus != nil && p.Value == "All":
			answer.Add(p.Key, rejected)
		case s.nexus == nil:
			answer, listed = append(answer, s.discover(p.Value)...), true
		case name == "" || name == s.conn.target: // the owner's address is temporary, so none is given
			answer.Add("TargetName", s.conn.target)
			listed = true
		}
	}
	return answer
}

// discover lists the targets that the initiator's name may log in to: all of them, or the one that is named.
// The protocol allows a target without an address, but libiscsi's iscsi-ls would not list it.
func (s *session) discover(which string) (answer pdu.Text) {
	config := s.server.config
	address := s.conn.LocalAddr().String()
	if config.Portal != nil {
		if portal := config.Portal(); portal != "" {
			address = portal
		}
	}
	for _, name := range slices.Sorted(slices.Values(config.Directory.Names())) {
		if which != "All" && strings.ToLower(which) != name {
			continue
		}
		if access, err := config.Directory.Access(s.conn.ctx, name); err == nil && access.allows(s.conn.initiator) {
			answer.Add("TargetName", name)
			answer.Add("TargetAddress", address+","+portalGroup)
		}
	}
	return answer
}
