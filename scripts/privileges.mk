# Requirements that no package provides. A target lists these and its `-tools` first, so that it fails before it compiles.

root-user:
	@[ "$$(id -u)" = 0 ] || { echo "make $(MAKECMDGOALS) needs root." >&2; exit 69; }

network-namespace:
	@$(NEED) iproute2=ip util-linux=unshare
	@tests/kit/without-network.sh echo > /dev/null
