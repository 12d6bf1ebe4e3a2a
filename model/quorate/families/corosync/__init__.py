"""corosync by itself: which rings are quorate. Its parts are in `common.votequorum`."""
