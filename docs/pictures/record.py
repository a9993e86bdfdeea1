"""Records the partition scene of a running playground: record.py URL FILE.gif"""

import base64
import io
import json
import os
import subprocess
import sys
import tempfile
import time

from PIL import Image, ImageChops

# The page moves this many times slower while it is recorded, so that a slow machine keeps up.
SLOWDOWN = 4
FRAME_MS = 80
READ_MS = 3200
LAST_MS = 6000


class Chromium:
    """Headless Chromium with one page, driven by the DevTools protocol over two pipes."""

    def __init__(self, profile):
        commands, self.commands = os.pipe()
        self.answers, answers = os.pipe()
        options = ["--headless", "--disable-gpu", "--disable-background-networking", "--no-first-run",
                   "--disable-lcd-text", "--remote-debugging-pipe", f"--user-data-dir={profile}"]
        if os.geteuid() == 0:
            options.append("--no-sandbox")  # Chromium refuses to start as root with its sandbox
        self.process = subprocess.Popen(
            ["sh", "-c", 'exec chromium "$@" 3<&0 4>&1 </dev/null >/dev/null 2>&1', "sh", *options],
            stdin=commands, stdout=answers)
        os.close(commands)
        os.close(answers)
        self.received = b""
        self.session = {}
        target = self.send("Target.createTarget", url="about:blank")
        self.session = self.send("Target.attachToTarget", flatten=True, **target)
        self.send("Emulation.setDeviceMetricsOverride", width=1280, height=800, deviceScaleFactor=1, mobile=False)

    def send(self, method, **parameters):
        os.write(self.commands, json.dumps({"id": 1, "method": method, "params": parameters, **self.session}).encode() + b"\0")
        while True:
            while b"\0" not in self.received:
                self.received += os.read(self.answers, 1 << 20) or sys.exit("Chromium has ended")
            text, self.received = self.received.split(b"\0", 1)
            message = json.loads(text)
            if "id" in message:
                return message["result"] if "result" in message else sys.exit(f"{method}: {message}")

    def evaluate(self, expression):
        return self.send("Runtime.evaluate", expression=expression, returnByValue=True)["result"].get("value")

    def screenshot(self):
        data = self.send("Page.captureScreenshot", optimizeForSpeed=True)["data"]
        return Image.open(io.BytesIO(base64.b64decode(data))).convert("RGB")

    def has_finished_step(self):
        error = self.evaluate("document.querySelector('#caption.bad')?.textContent")
        if error:
            sys.exit(error)
        return self.evaluate("!!document.querySelector('body:not(.busy) #next:not([hidden])')")

    def close(self):
        self.process.terminate()
        self.process.wait()


def record(page):
    """Returns the frames, each with its duration. A wait without movement is left out."""
    while not page.has_finished_step():
        time.sleep(0.2)
    page.evaluate("document.querySelector('footer').hidden = true")
    page.send("Emulation.setDeviceMetricsOverride", width=1280, height=760, deviceScaleFactor=1, mobile=False)
    page.evaluate("document.body.style.paddingBottom = '14px'")
    page.send("Animation.setPlaybackRate", playbackRate=1 / SLOWDOWN)
    frames = [(page.screenshot(), READ_MS)]
    while not page.evaluate("document.getElementById('next').textContent").startswith("Next:"):
        page.evaluate("document.getElementById('next').click()")
        shown = None
        while not page.has_finished_step():
            begin = time.monotonic()
            is_moving = page.evaluate("!!document.querySelector('.messages > *')")
            text = page.evaluate("document.querySelector('main').textContent + document.querySelectorAll('.cut').length")
            if is_moving or text != shown:
                frames.append((page.screenshot(), FRAME_MS if is_moving else 4 * FRAME_MS))
            shown = text
            time.sleep(max(0, begin + FRAME_MS * SLOWDOWN / 1000 - time.monotonic()))
        frames.append((page.screenshot(), READ_MS))
    return frames[:-1] + [(frames[-1][0], LAST_MS)]


def save(frames, file):
    """All frames have one palette, and each has only the pixels that differ from the one before."""
    stills = [image for image, duration in frames if duration >= READ_MS]
    sheet = Image.new("RGB", (stills[0].width, stills[0].height * len(stills)))
    for index, still in enumerate(stills):
        sheet.paste(still, (0, index * still.height))
    palette = sheet.quantize(255, Image.Quantize.MAXCOVERAGE, kmeans=1)
    images = [image.quantize(palette=palette, dither=Image.Dither.NONE) for image, _ in frames]
    changes = images[:1]
    for before, after in zip(images, images[1:]):
        indexes = [Image.frombytes("L", image.size, image.tobytes()) for image in (before, after)]
        change = after.copy()
        change.paste(255, mask=ImageChops.difference(*indexes).point(lambda step: 0 if step else 255))
        changes.append(change)
    changes[0].save(file, save_all=True, append_images=changes[1:], loop=0, transparency=255, disposal=1,
                    optimize=False, duration=[duration for _, duration in frames])


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory:
        chromium = Chromium(directory)
        try:
            chromium.send("Page.navigate", url=sys.argv[1] + "#partition")
            recorded = record(chromium)
        finally:
            chromium.close()
    save(recorded, sys.argv[2])
