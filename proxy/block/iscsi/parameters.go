package iscsi

import (
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais/proxy/block/pdu"
	"github.com/ais/ais/proxy/block/scsi"
)

// parameters are the negotiated values that a session acts on (RFC 7143, section 13).
type parameters struct {
	digests       pdu.Digests
	immediateData bool
	sendSegment   int // the most data in one PDU to the initiator
	maxBurst      int // the most data for one R2T, or in one sequence of Data-In
	firstBurst    int // the most data that comes with a command
}

func defaultParameters() parameters {
	return parameters{immediateData: true, sendSegment: defaultSegment, maxBurst: 256 << 10, firstBurst: 64 << 10}
}

const largestLength = 1<<24 - 1

// negotiate takes one operational key and adds the answer, if the key needs one.
func (p *parameters) negotiate(offer pdu.Pair, answer *pdu.Text) error {
	value, result := offer.Value, "NotUnderstood"
	var unused int
	switch offer.Key {
	case "MaxRecvDataSegmentLength":
		if lesser(&p.sendSegment, value, 512, largestLength, largestLength) == rejected {
			return refuse(statusInitiatorError, "invalid MaxRecvDataSegmentLength %.20q", value)
		}
		return nil
	case "HeaderDigest":
		result = choose(value, "None", "CRC32C")
		p.digests.Header = result == "CRC32C"
	case "DataDigest":
		result = choose(value, "None", "CRC32C")
		p.digests.Data = result == "CRC32C"
	case "ImmediateData":
		result = choose(value, "Yes", "No")
		p.immediateData = result != "No"
	case "InitialR2T", "DataPDUInOrder", "DataSequenceInOrder": // Yes from either side decides
		result = "Yes"
	case "IFMarker", "OFMarker":
		result = "No"
	case "IFMarkInt", "OFMarkInt":
		result = rejected
	case "MaxBurstLength":
		result = lesser(&p.maxBurst, value, 512, largestLength, scsi.MaxTransfer)
	case "FirstBurstLength":
		result = lesser(&p.firstBurst, value, 512, largestLength, min(smallCommand, p.maxBurst))
	case "MaxConnections", "MaxOutstandingR2T":
		result = lesser(&unused, value, 1, 65535, 1)
	case "DefaultTime2Wait": // the greater value decides, and the target needs no delay
		result = lesser(&unused, value, 0, 3600, 3600)
	case "DefaultTime2Retain":
		result = lesser(&unused, value, 0, 3600, 0)
	case "ErrorRecoveryLevel":
		result = lesser(&unused, value, 0, 2, 0)
	case "iSCSIProtocolLevel":
		result = lesser(&unused, value, 0, 31, 1)
	case "TaskReporting":
		result = choose(value, "RFC3720")
	}
	answer.Add(offer.Key, result)
	return nil
}

const rejected = "Reject"

// choose returns the first supported value in the initiator's list.
func choose(offers string, supported ...string) string {
	for offer := range strings.SplitSeq(offers, ",") {
		if slices.Contains(supported, offer) {
			return offer
		}
	}
	return rejected
}

// lesser agrees on the smaller of the offer and the target's limit. It rejects an offer outside low to high.
func lesser(agreed *int, offer string, low, high, limit int) string {
	base := 10
	if digits, ok := strings.CutPrefix(strings.ToLower(offer), "0x"); ok {
		offer, base = digits, 16
	}
	n, err := strconv.ParseUint(offer, base, 24)
	if err != nil || int(n) < low || int(n) > high {
		return rejected
	}
	*agreed = min(int(n), limit)
	return strconv.Itoa(*agreed)
}
