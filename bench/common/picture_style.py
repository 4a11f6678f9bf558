"""The style of all pictures. The colors suit light and dark pages."""

from bench.common.report import KAFKA, MOLDAU

COLORS = {MOLDAU: "#2f81f7", KAFKA: "#e0730f"}
GRAY = "#7d8590"
STYLE = {"svg.fonttype": "none", "svg.hashsalt": "moldau", "font.size": 10, "axes.spines.top": False,
         "axes.spines.right": False,
         **dict.fromkeys(("text.color", "axes.labelcolor", "axes.edgecolor", "xtick.color", "ytick.color"), GRAY)}
