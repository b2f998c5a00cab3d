package control

import (
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/userinput"
)

// NormalizeSetting converts a value as a person typed it, such as 7d or True, to the form that ConfigSet takes.
// It returns an error if the key is unknown or the value is not valid for it.
//
// The stored form is deliberately narrower. Every node checks it when it applies the command, so nodes of
// all releases must agree on it. A number that is already in that form is returned unchanged.
func NormalizeSetting(name, text string) (string, error) { return NormalizeChange(name, text, "") }

// NormalizeChange is NormalizeSetting for a key that has the value stored. What text repeats of that value keeps its meaning.
func NormalizeChange(name, text, stored string) (string, error) {
	s, err := settingFor("", name)
	if err != nil {
		return "", err
	}
	signed := strings.HasPrefix(text, "+") // the stored form of a number allows that
	if _, err := s.parse(text); err == nil && (s.Type != TypeText && !signed || text == stored) {
		return text, nil
	}
	if s.Type == TypeText {
		text, err = s.normalizeText(strings.TrimSpace(text), stored)
	} else {
		text, err = s.normalize(strings.TrimSpace(text))
	}
	if err != nil {
		return "", ais.NounErrorf(ais.Invalid, ais.NounConfig, "%s: %w", name, err)
	}
	if _, err := s.parse(text); err != nil {
		return "", err
	}
	return text, nil
}

// IsStoredForm reports whether a key can have a value, even if NormalizeSetting refuses it as ambiguous.
func IsStoredForm(name, text string) bool { return checkSetting("", name, text) == nil }

// CheckSettingName returns an error, which suggests a similar key, if there is no configuration key of this name.
func CheckSettingName(name string) error {
	_, err := settingFor("", name)
	return err
}

func (s *Setting) normalize(text string) (string, error) {
	zeroIsOff := []Name{BucketQuotaBytes, BucketQuotaObjects, ECArrivalSize, InspectArchiveBandwidth, InspectBandwidth, JobsBandwidth, JobsCPUs,
		MountpathSleep, MountpathSlow, RebalanceBandwidth, S3UploadExpiry, UpgradeFinalizeAfter, VacuumCopyTime}
	if text != "" && userinput.Off(text) && slices.Contains(zeroIsOff, s.Name) {
		return "0", nil
	}
	switch s.Type {
	case TypeBool:
		b, err := userinput.Bool(text)
		return strconv.FormatBool(b), err
	case TypeInt:
		n, err := userinput.Int(text)
		return strconv.FormatInt(n, 10), err
	case TypeDuration:
		d, err := userinput.Duration(text)
		return FormatDuration(d), err
	case TypeSize:
		parse := userinput.Size
		if strings.HasSuffix(string(s.Name), ".bandwidth") {
			parse = userinput.Rate
		}
		n, err := parse(text)
		return FormatSize(n), err
	case TypePercent:
		n, err := userinput.Percent(text)
		return strconv.Itoa(n) + "%", err
	case TypePolicy:
		return NormalizePolicy(text), nil
	}
	return text, nil
}

func (s *Setting) normalizeText(text, stored string) (string, error) {
	if text != "" && userinput.Off(text) {
		switch {
		case s.Name == S3KMSKeys:
			return "", fmt.Errorf("%q is ambiguous: list the names of the keys, or reset the setting to allow any", text)
		case s.Name == RebalanceCompression:
			return "never", nil
		case s.Name == BucketCompression:
			return ais.CompressionOff, nil
		case s.Default == "":
			return "", nil
		}
	}
	switch {
	case s.Name == RebalanceCompression && userinput.On(text):
		return "always", nil
	case s.Name == BucketCompression && userinput.On(text):
		return ais.CompressionZstd, nil
	}
	if s.Name == NotifyWebhookTimeouts && strings.Contains(text, "=+") { // the stored form allows that
		return "", fmt.Errorf("%.100q is ambiguous: give each timeout without a sign", text)
	}
	switch s.Name {
	case S3KMSKeys, NotifyWebhookTimeouts:
		return strings.Join(userinput.Words(text), " "), nil
	case BucketCompression, NetTCPCongestion, RebalanceCompression, S3CustomerKeys, S3Region:
		return strings.ToLower(text), nil
	case S3Domain, S3WebsiteDomain:
		return strings.Join(userinput.Words(strings.ToLower(text)), " "), nil
	case S3Ownership:
		for _, name := range ownerships {
			if strings.EqualFold(text, name) {
				return name, nil
			}
		}
	case NetTrustedProxies:
		ranges := userinput.Words(text)
		for i := range ranges {
			if a, err := netip.ParseAddr(ranges[i]); err == nil && a.Zone() == "" {
				ranges[i] = netip.PrefixFrom(a, a.BitLen()).String()
			}
		}
		return strings.Join(ranges, ","), nil
	}
	if s.check == nil || !strings.Contains(text, "=") {
		return text, nil
	}
	pairs, err := userinput.Pairs(text, strings.Fields(stored), func(pair string) bool { return s.check(pair) == nil })
	return strings.Join(pairs, " "), err
}

var policySeparator = regexp.MustCompile(`\s*([=+,])\s*`)

// NormalizePolicy converts a redundancy policy such as "EC = 4 + 2" to the spelling that ais.ParsePolicy takes.
// It does not validate the policy.
func NormalizePolicy(text string) string {
	return policySeparator.ReplaceAllString(strings.ToLower(strings.TrimSpace(text)), "$1")
}
