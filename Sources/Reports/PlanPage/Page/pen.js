// Colours and drawing functions for the map and the list.

const FONT = 'Inter, system-ui, sans-serif';

/** The colours of the style sheet and mixtures of them. Transparency would show stripes where shapes overlap. */
class Palette {
  /** @param teams the teams that get a colour of their own. */
  constructor(teams) {
    const style = getComputedStyle(document.documentElement);
    for (const name of [
      'page',
      'ink',
      'ink-quiet',
      'free',
      'free-line',
      'free-tone',
      'used',
      'used-ink',
      'serving',
      'lent',
      'plan',
      'plan-ink',
      'need',
      'fits',
    ]) {
      this[name.replace(/-(\w)/g, (_, letter) => letter.toUpperCase())] = style.getPropertyValue(`--${name}`).trim();
    }
    this.teams = new Map(teams.map(({ name, colour }) => [name, style.getPropertyValue(`--team-${colour}`).trim()]));
  }

  ofTeam(name) {
    return this.teams.get(name) ?? this.used;
  }

  ofPod(pod) {
    if (pod.starts) return this.plan;
    if (this.teams.size) return this.ofTeam(pod.team);
    return pod.service ? this.serving : pod.isLent ? this.lent : this.used;
  }

  static mix(colour, other, share) {
    const channels = text => {
      const digits = text.length === 4 ? [...text.slice(1)].map(digit => digit + digit).join('') : text.slice(1);
      return [0, 2, 4].map(start => parseInt(digits.slice(start, start + 2), 16));
    };
    const [first, second] = [channels(colour), channels(other)];
    return `#${first
      .map((value, index) =>
        Math.round(value * share + second[index] * (1 - share))
          .toString(16)
          .padStart(2, '0'),
      )
      .join('')}`;
  }

  faded(colour, share = 0.26) {
    return Palette.mix(colour, this.page, share);
  }
}

/** Draws in CSS pixels, whatever the screen's pixel ratio is. */
class Pen {
  constructor(canvas, width, height) {
    const ratio = window.devicePixelRatio || 1;
    canvas.width = Math.round(width * ratio);
    canvas.height = Math.round(height * ratio);
    canvas.style.width = `${width}px`;
    canvas.style.height = `${height}px`;
    this.context = canvas.getContext('2d');
    this.context.scale(ratio, ratio);
    this.context.textBaseline = 'middle';
  }

  box(x, y, width, height, { fill, line, dash }) {
    const { context } = this;
    const radius = height >= 15 ? 3 : height >= 8 ? 1.5 : 0;
    if (fill) {
      context.fillStyle = fill;
      context.beginPath();
      context.roundRect(x, y, width, height, radius);
      context.fill();
    }
    if (line) {
      context.strokeStyle = line;
      context.lineWidth = dash ? 1.5 : 1;
      context.setLineDash(dash ?? []);
      context.beginPath();
      context.roundRect(x + 0.5, y + 0.5, Math.max(0, width - 1), Math.max(0, height - 1), radius);
      context.stroke();
      context.setLineDash([]);
    }
  }

  /** Fills the upper right corner of a box, whose right edge is at `right`. */
  corner(right, y, size, colour) {
    const { context } = this;
    context.fillStyle = colour;
    context.beginPath();
    context.moveTo(right - size, y);
    context.lineTo(right, y);
    context.lineTo(right, y + size);
    context.fill();
  }

  dot(x, y, radius, colour) {
    const { context } = this;
    context.fillStyle = colour;
    context.beginPath();
    context.arc(x, y, radius, 0, 2 * Math.PI);
    context.fill();
  }

  hatch(x, y, width, height, colour) {
    const { context } = this;
    const step = height >= 15 ? 8 : 4;
    context.save();
    context.beginPath();
    context.rect(x, y, width, height);
    context.clip();
    context.strokeStyle = colour;
    context.lineWidth = step / 4;
    context.beginPath();
    for (let offset = -height; offset < width; offset += step) {
      context.moveTo(x + offset, y + height);
      context.lineTo(x + offset + height, y);
    }
    context.stroke();
    context.restore();
  }

  /** Draws text, narrowed a little or shortened with … to `width`; nothing if not even that fits. */
  text(text, x, y, width, colour, weight = '') {
    const { context } = this;
    context.font = `${weight} 12px ${FONT}`;
    context.fillStyle = colour;
    // The layout assumes Inter, and the fonts that replace it are up to a sixth wider.
    if (context.measureText(text).width <= width * 1.17) return context.fillText(text, x, y, width);
    let shown = text;
    while (shown.length > 1 && context.measureText(shown === text ? text : `${shown}…`).width > width)
      shown = shown.slice(0, -1);
    if (shown.length < 2 && shown !== text) return;
    context.fillText(shown === text ? text : `${shown}…`, x, y);
  }

  measure(text) {
    this.context.font = `12px ${FONT}`;
    return this.context.measureText(text).width;
  }
}
