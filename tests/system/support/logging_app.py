"""The shop of logging-app.mjs, logging to stderr and to the syslog socket `socket`: logging_app.py FORMAT"""

import logging
import os
import sys
import time
from http.server import BaseHTTPRequestHandler, HTTPServer
from logging.handlers import SysLogHandler
from pathlib import Path

TIMED = "%(asctime)s %(levelname)s %(name)s: %(message)s"
FORMATS = {
    "basic": {},
    "access": {},
    "asctime": {"format": TIMED},
    "12-hour": {"format": TIMED, "datefmt": "%m/%d/%Y %I:%M:%S %p"},
}
COLOURS = {"INFO": 32, "WARNING": 33, "ERROR": 31}


class ColourFormatter(logging.Formatter):
    def format(self, record):
        return f"\033[{COLOURS[record.levelname]}m{super().format(record)}\033[0m"


def chargeCard():
    raise KeyError("card declined")


class Shop(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        start, level, status = time.time(), logging.INFO, 200
        try:
            if self.path == "/report":
                time.sleep(2.5)
            if self.path == "/export":
                self.rfile.read()
                level, status = logging.WARNING, 499
            if self.path == "/pay":
                chargeCard()
        except KeyError:
            log.exception("checkout failed")
            status = 500
        if format_name == "access":
            # The line of http.server and Flask
            line = f'{self.address_string()} - - [{self.log_date_time_string()}] "{self.requestline}" {status} -'
        else:
            line = f"{self.command} {self.path} {status} {(time.time() - start) * 1000:.1f} ms"
        log.log(level, line)
        self.close_connection = True
        if status != 499:
            self.send_response_only(status)
            self.end_headers()


[format_name] = sys.argv[1:]
options = FORMATS[format_name]
syslog = SysLogHandler("socket")
syslog.ident = "shop: "
handlers = [logging.StreamHandler(), syslog]
if os.environ.get("FORCE_COLOR") == "1":
    for handler in handlers:
        handler.setFormatter(ColourFormatter(options.get("format", logging.BASIC_FORMAT), options.get("datefmt")))
logging.basicConfig(level=logging.INFO, handlers=handlers, **options)
log = logging.getLogger("shop")

with HTTPServer(("127.0.0.1", 0), Shop) as server:
    Path("port").write_text(str(server.server_port))
    for _ in range(4):
        server.handle_request()
