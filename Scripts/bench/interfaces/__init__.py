"""The cluster of bench_interfaces.py, and the stand-ins for what runs in it beside Berth."""
