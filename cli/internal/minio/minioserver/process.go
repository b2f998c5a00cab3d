//go:build linux

package minioserver

import (
	"errors"
	"os"
	"strconv"
	"strings"
	"syscall"

	"github.com/ais/ais"
)

// BecomeUser switches the process for good to the UID:GID in AIS_RUN_AS, unless that is "".
func BecomeUser(ids string) error {
	if ids == "" {
		return nil
	}
	user, group, _ := strings.Cut(ids, ":")
	uid, userErr := strconv.ParseUint(user, 10, 31)
	gid, groupErr := strconv.ParseUint(group, 10, 31)
	if userErr != nil || groupErr != nil {
		return ais.Errorf(ais.Invalid, "AIS_RUN_AS is %q: write UID:GID, such as 1000:1000", ids)
	}
	if os.Geteuid() == int(uid) && os.Getegid() == int(gid) {
		return nil
	}
	if err := errors.Join(syscall.Setgroups(nil), syscall.Setgid(int(gid)), syscall.Setuid(int(uid))); err != nil {
		return ais.Errorf(ais.Denied, "cannot switch to the user %s of AIS_RUN_AS, which needs root: %w", ids, err)
	}
	return nil
}
