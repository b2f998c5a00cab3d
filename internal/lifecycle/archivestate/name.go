package archivestate

import "regexp"

// copyName is the end of the key of a copy on a remote: /LOCATOR.VERSION.KEY.data, with a locator from rand.Text.
var copyName = regexp.MustCompile(`/[A-Z2-7]{26,}\.(null|[0-9a-f]{32})\.[A-Za-z0-9_/-]*\.data$`)

// IsCopy reports whether a key on a remote names an archive copy, of any bucket or cluster. It needs no addresses, because
// one store can have many.
func IsCopy(key string) bool { return copyName.MatchString(key) }
