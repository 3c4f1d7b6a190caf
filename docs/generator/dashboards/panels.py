"""Builders for Grafana panels, rows and variables, with automatic layout. Grafana's defaults are omitted."""

SOURCE = {"type": "prometheus", "uid": "${datasource}"}
WIDTH = 24
GREEN, ORANGE, RED, BLUE = "green", "orange", "red", "blue"


def color_green_above(*limits):
    """Red below the first limit, orange below the second."""
    return _build_threshold_steps((RED, None), (ORANGE, limits[0]), (GREEN, limits[1]))


def color_red_above(*limits):
    """Green below the first limit, orange below the second."""
    return _build_threshold_steps((GREEN, None), (ORANGE, limits[0]), (RED, limits[1]))


def color_red_from(limit):
    return _build_threshold_steps((GREEN, None), (RED, limit))


def color_green_from(limit):
    return _build_threshold_steps((RED, None), (GREEN, limit))


def _build_threshold_steps(*steps):
    return {"mode": "absolute", "steps": [{"color": color, "value": value} for color, value in steps]}


PLAIN = _build_threshold_steps((BLUE, None))


def _build_queries(pairs, **more):
    return [
        {"refId": chr(ord("A") + number), "datasource": SOURCE, "expr": expr, "legendFormat": legend, **more}
        for number, (expr, legend) in enumerate(pairs)
    ]


def _build_panel(kind, title, about, targets, width, height, defaults, options, overrides=()):
    return {
        "type": kind,
        "title": title,
        "description": about,
        "datasource": SOURCE,
        "targets": targets,
        "gridPos": {"w": width, "h": height},
        "fieldConfig": {
            "defaults": {"noValue": "no data, or not used in this mode", **defaults},
            "overrides": list(overrides),
        },
        "options": options,
    }


def build_stat(title, expr, unit="short", steps=PLAIN, about="", width=3, legend="", words=None, decimals=None):
    """Return a single-value panel. `words` maps values to labels and colours: {0: ("down", "red")}."""
    defaults = {
        "unit": unit,
        "thresholds": steps,
        "color": {"mode": "thresholds"},
        "mappings": _build_value_mappings(words),
        "noValue": "n/a",
    }
    if decimals is not None:
        defaults["decimals"] = decimals
    options = {
        "reduceOptions": {"calcs": ["lastNotNull"], "fields": "", "values": False},
        "colorMode": "value",
        "graphMode": "area",
        "textMode": "auto",
        "justifyMode": "center",
    }
    return _build_panel("stat", title, about, _build_queries([(expr, legend)]), width, 4, defaults, options)


def _build_value_mappings(words):
    if not words:
        return []
    options = {str(value): {"text": text, "color": color} for value, (text, color) in words.items()}
    return [{"type": "value", "options": options}]


def build_graph(title, *pairs, unit="short", threshold=None, about="", width=8, stack=False, least=0, most=None):
    """Return a time series panel for (expr, legend) pairs. `threshold` names a threshold to draw as a dashed line."""
    custom = {
        "drawStyle": "line",
        "lineWidth": 1,
        "fillOpacity": 25 if stack else 8,
        "showPoints": "never",
        "spanNulls": False,
        "stacking": {"mode": "normal" if stack else "none", "group": "A"},
    }
    defaults = {"unit": unit, "min": least, "color": {"mode": "palette-classic"}, "custom": custom}
    if most is not None:
        defaults["max"] = most
    overrides = []
    if threshold:
        pairs = [*pairs, (f"cistern:threshold:{threshold}", "threshold")]
        dashed = {"fill": "dash", "dash": [8, 8]}
        overrides = [
            {
                "matcher": {"id": "byName", "options": "threshold"},
                "properties": [
                    {"id": "custom.lineStyle", "value": dashed},
                    {"id": "custom.fillOpacity", "value": 0},
                    {"id": "custom.stacking", "value": {"mode": "none", "group": "B"}},
                    {"id": "color", "value": {"mode": "fixed", "fixedColor": RED}},
                ],
            }
        ]
    options = {
        "legend": {"displayMode": "table", "placement": "bottom", "calcs": ["lastNotNull", "max"], "showLegend": True},
        "tooltip": {"mode": "multi", "sort": "desc"},
    }
    return _build_panel("timeseries", title, about, _build_queries(pairs), width, 8, defaults, options, overrides)


def build_timeline(title, expr, legend, words, about="", width=12):
    """Return a state timeline panel. `words` maps values to labels and colours."""
    defaults = {
        "mappings": _build_value_mappings(words),
        "color": {"mode": "thresholds"},
        "thresholds": PLAIN,
        "custom": {"fillOpacity": 75, "lineWidth": 0},
    }
    options = {"mergeValues": True, "showValue": "never", "rowHeight": 0.8, "legend": {"showLegend": True}}
    return _build_panel("state-timeline", title, about, _build_queries([(expr, legend)]), width, 8, defaults, options)


def build_bar_gauge(title, expr, legend, unit="short", steps=PLAIN, about="", width=8):
    """Return a bar gauge panel with one bar per series, largest first."""
    defaults = {"unit": unit, "min": 0, "thresholds": steps, "color": {"mode": "thresholds"}}
    options = {
        "orientation": "horizontal",
        "displayMode": "basic",
        "reduceOptions": {"calcs": ["lastNotNull"], "fields": "", "values": False},
        "showUnfilled": True,
    }
    return _build_panel(
        "bargauge",
        title,
        about,
        _build_queries([(f"sort_desc({expr})", legend)], instant=True),
        width,
        8,
        defaults,
        options,
    )


def build_table(title, columns, key, about="", width=24, hidden=()):
    """Return a table panel with a row for each value of the label `key`. Columns are (title, expr, unit)."""
    targets = _build_queries([(expr, "") for _title, expr, _unit in columns], instant=True, format="table", range=False)
    names = {f"Value #{target['refId']}": column[0] for target, column in zip(targets, columns)}
    if len(columns) == 1:
        names = {"Value": columns[0][0]}
    overrides = [
        {"matcher": {"id": "byName", "options": title_}, "properties": [{"id": "unit", "value": unit}]}
        for title_, _expr, unit in columns
    ]
    panel = _build_panel(
        "table",
        title,
        about,
        targets,
        width,
        10,
        {"custom": {"align": "auto", "filterable": True}},
        {"showHeader": True, "sortBy": [{"displayName": columns[0][0], "desc": True}]},
        overrides,
    )
    hide = dict.fromkeys(["Time", "__name__", "job", *hidden], True)
    panel["transformations"] = [
        {"id": "merge", "options": {}},
        {"id": "organize", "options": {"excludeByName": hide, "renameByName": names, "indexByName": {key: 0}}},
    ]
    return panel


def build_row(title):
    return {"type": "row", "title": title, "collapsed": False, "panels": [], "gridPos": {"w": WIDTH, "h": 1}}


def build_variable(name, query, several=True):
    """Return a dashboard variable that filters by the values of a label."""
    return {
        "name": name,
        "type": "query",
        "datasource": SOURCE,
        "definition": query,
        "query": {"query": query, "refId": name},
        "refresh": 2,
        "sort": 1,
        "multi": several,
        "includeAll": several,
        "allValue": ".*" if several else None,
        "current": {"text": "All", "value": "$__all"} if several else {},
    }


def build_dashboard(uid, title, about, panels, choices=()):
    source = {"name": "datasource", "type": "datasource", "query": "prometheus", "label": "Prometheus", "current": {}}
    return {
        "uid": uid,
        "title": title,
        "description": about,
        "tags": ["cistern"],
        "schemaVersion": 37,
        "version": 1,
        "editable": True,
        "graphTooltip": 1,
        "refresh": "30s",
        "timezone": "browser",
        "time": {"from": "now-3h", "to": "now"},
        "templating": {"list": [source, *choices]},
        "annotations": {"list": [_build_failover_annotation()]},
        "links": [
            {"title": "Cistern", "type": "dashboards", "tags": ["cistern"], "asDropdown": True, "keepTime": True}
        ],
        "panels": list(_lay_out_panels(panels)),
    }


def _build_failover_annotation():
    """Return the annotation query that marks failovers."""
    expr = 'ALERTS{alertname="RedisFailover", alertstate="firing"}'
    return {
        "name": "Failovers",
        "datasource": SOURCE,
        "enable": True,
        "iconColor": RED,
        "expr": expr,
        "titleFormat": "Failover",
        "textFormat": "{{deployment}}",
    }


def _lay_out_panels(panels):
    """Yield the panels with IDs and positions, left to right, wrapping when a line is full."""
    left = top = height = 0
    for number, panel in enumerate(panels, 1):
        size = panel["gridPos"]
        if left + size["w"] > WIDTH:
            left, top, height = 0, top + height, 0
        yield {"id": number, **panel, "gridPos": {"x": left, "y": top, **size}}
        left, height = left + size["w"], max(height, size["h"])
