"""Logs COUNT lines and one traceback with the standard handler: syslog_sender.py udp|tcp PORT COUNT"""

import logging.handlers
import socket
import sys

protocol, port, count = sys.argv[1:]
kind = socket.SOCK_DGRAM if protocol == "udp" else socket.SOCK_STREAM
logger = logging.getLogger()
logger.addHandler(logging.handlers.SysLogHandler(("127.0.0.1", int(port)), socktype=kind))
for i in range(int(count)):
    logger.warning("python-%s %d", protocol, i)
logger.error("Traceback über\n  File shop.py")
