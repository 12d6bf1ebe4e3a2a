"""Files that parse as TOML but describe no valid cluster, with the error for each, and whether a
schema can find it."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Bad:
    """A bad file and its error. `line` is None if the cause is something that is missing. `key` is
    the whole key path, and `reason` a part of the sentence."""

    title: str
    text: str
    line: int | None
    key: str
    reason: str
    schema_sees: bool = True


MODE = '[quorum]\nmode = "node-majority"\n'
DISK = '[quorum]\nmode = "node-and-disk-majority"\n'
THREE = 'nodes = ["A", "B", "C"]\n'
SITES = (
    'sites = ["x", "y"]\nnodes = [{ name = "A", site = "x" }, { name = "B", site = "y" }]\n' + MODE
)

BAD_FILES = (
    # keys
    Bad(
        "a misspelt key", THREE + MODE + '[[sites]]\nnane = "x"', 5, "sites[0].nane", "mean 'name'?"
    ),
    Bad(
        "a misspelt table",
        '[[node]]\nname = "A"\n' + MODE,
        1,
        "node",
        "unknown key 'node'; did you mean 'nodes'?",
    ),
    Bad("a key in capitals", THREE + '[quorum]\nMode = "x"', 3, "quorum.Mode", "mean 'mode'?"),
    Bad(
        "a key of another table",
        'mode = "node-majority"\n' + THREE,
        1,
        "mode",
        "unknown key 'mode'; 'mode' belongs in [quorum]",
    ),
    Bad(
        "a key of a node in a site",
        MODE + '[[sites]]\nname = "x"\nvotes = 1\n[[nodes]]\nname = "A"',
        5,
        "sites[0].votes",
        "'votes' belongs in [[nodes]]",
    ),
    Bad(
        "the nodes below a table",
        MODE + THREE,
        3,
        "quorum.nodes",
        "write 'nodes' at the top of the file, above the first [table]",
    ),
    Bad(
        "a key like no other",
        THREE + MODE + "[survives]\nxyzzy = 1",
        5,
        "survives.xyzzy",
        "the valid keys here are crash, isolation, partition, witness, site",
    ),
    Bad(
        "an unknown key of a node",
        MODE + '[[nodes]]\nname = "A"\n[[nodes]]\nname = "B"\nvote = 1',
        7,
        "nodes[1].vote",
        "did you mean 'votes'?",
    ),
    Bad(
        "a key with a line break in it",
        '"a\\nb" = 1\n' + THREE + MODE,
        1,
        "'a\\nb'",
        "unknown key 'a\\nb'",
    ),
    Bad(
        "an endless key", "a" * 3000 + " = 1\n" + THREE + MODE, 1, f"'{'a' * 60}...'", "unknown key"
    ),
    Bad("dotted keys too deep", "a.b.c.d = 1\n" + THREE + MODE, 1, "a", "unknown key 'a'"),
    # what is missing
    Bad(
        "no quorum",
        THREE,
        None,
        "quorum",
        'this key is missing; write for example [quorum] with mode = "node-majority" in it',
    ),
    Bad("no mode", THREE + "[quorum]", 2, "quorum.mode", "missing; write for example mode = "),
    Bad("no nodes", MODE, None, "nodes", "missing; write for example nodes = ["),
    Bad("a node without a name", MODE + "[[nodes]]\nvotes = 1", 3, "nodes[0].name", "is missing"),
    Bad("a site without a name", THREE + MODE + "[[sites]]", 4, "sites[0].name", "is missing"),
    Bad("an empty list of nodes", "nodes = []\n" + MODE, 1, "nodes", "at least one node"),
    # types
    Bad("a number for a name", "name = 7\n" + THREE + MODE, 1, "name", "text, not a whole number"),
    Bad(
        "a date for a name",
        "name = 2008-02-27\n" + THREE + MODE,
        1,
        "name",
        "text, not a date or a time",
    ),
    Bad(
        "a boolean for votes",
        MODE + '[[nodes]]\nname = "A"\nvotes = true',
        5,
        "nodes[0].votes",
        "this must be a whole number, not the boolean true; write for example votes = 1",
    ),
    Bad(
        "a text for votes",
        MODE + '[[nodes]]\nname = "A"\nvotes = "1"',
        5,
        "nodes[0].votes",
        "a whole number, not the text '1'",
    ),
    Bad(
        "a fraction for votes",
        MODE + '[[nodes]]\nname = "A"\nvotes = 0.5',
        5,
        "nodes[0].votes",
        "a whole number, not a decimal number",
    ),
    Bad(
        "no number for votes",
        MODE + '[[nodes]]\nname = "A"\nvotes = nan',
        5,
        "nodes[0].votes",
        "not a decimal number",
    ),
    Bad(
        "a table for the nodes", MODE + '[nodes]\nname = "A"', 3, "nodes", "of tables, not a table"
    ),
    Bad("a text for the nodes", 'nodes = "A"\n' + MODE, 1, "nodes", "of tables, not the text 'A'"),
    Bad(
        "a number for a node",
        'nodes = ["A", 7]\n' + MODE,
        1,
        "nodes[1]",
        "a table or a name, not a",
    ),
    Bad(
        "a number for a node, some lines below its key",
        'nodes = [\n  "A",\n\n  7, # B\n]\n' + MODE,
        4,
        "nodes[1]",
        "a table or a name, not a",
    ),
    Bad("an array for a node", 'nodes = [["A"]]\n' + MODE, 1, "nodes[0]", "not an array"),
    Bad(
        "a text for quorum",
        'quorum = "node-majority"\n' + THREE,
        1,
        "quorum",
        "a table, not the text 'node-majority'; write [quorum] with mode =",
    ),
    Bad("several quorums", THREE + "[[quorum]]\n", 2, "quorum", "a table, not an array"),
    Bad("several witnesses", THREE + DISK + "[[witness]]", 4, "witness", "a table, not an array"),
    Bad(
        "a text for reached_by",
        THREE + DISK + '[witness]\nreached_by = "A"',
        5,
        "witness.reached_by",
        "an array of strings, not the text 'A'",
    ),
    Bad(
        "a boolean in reached_by",
        THREE + DISK + '[witness]\nreached_by = ["A", false]',
        5,
        "witness.reached_by[1]",
        "text, not the boolean false",
    ),
    # values
    Bad(
        "an unknown mode",
        THREE + '[quorum]\nmode = "NodeMajorty"',
        3,
        "quorum.mode",
        "'NodeMajorty' is not a valid value; did you mean 'node-majority'? "
        "It is one of 'node-majority', ",
    ),
    Bad(
        "a misspelled version",
        'version = "2012 R3"\n' + THREE + MODE,
        1,
        "version",
        "'2012 R3' is not a valid value; did you mean '2012 R2'?",
    ),
    Bad(
        "an unknown mode below a dotted key",
        THREE + 'quorum . "mode" = "x"',
        2,
        "quorum.mode",
        "use one of 'node-",
    ),
    Bad(
        "a mode like no other",
        THREE + '[quorum]\nmode = "x"',
        3,
        "quorum.mode",
        "use one of 'node-",
    ),
    Bad(
        "a majority with a witness of no kind",
        THREE + '[quorum]\nmode = "Majority"\n[witness]\nname = "w"',
        3,
        "quorum.mode",
        "'Majority' does not say what kind of witness is used; "
        "set kind in [witness] to one of 'disk', ",
        schema_sees=False,
    ),
    Bad("an empty mode", THREE + '[quorum]\nmode = ""', 3, "quorum.mode", "this value is empty"),
    Bad(
        "negative votes",
        MODE + '[[nodes]]\nname = "A"\nvotes = -1',
        5,
        "nodes[0].votes",
        "-1 is out of range; use 0 to 1000 votes",
    ),
    Bad(
        "absurd votes",
        MODE + '[[nodes]]\nname = "A"\nvotes = 1001',
        5,
        "nodes[0].votes",
        "1001 is out of range; use 0 to 1000 votes",
    ),
    Bad(
        "too many faults",
        THREE + MODE + "[survives]\nsite = 65",
        5,
        "survives.site",
        "65 is out of range; use 0 to 64 sites",
    ),
    Bad(
        "too many nodes",
        f"nodes = {[f'N{i}' for i in range(1025)]}\n" + MODE,
        1,
        "nodes",
        "1025 nodes, but quorate accepts at most 1024",
    ),
    Bad("an empty name", 'name = ""\n' + THREE + MODE, 1, "name", "this value is empty"),
    Bad(
        "a blank node",
        'nodes = ["A", " \\n\\t"]\n' + MODE,
        1,
        "nodes[1].name",
        "this value is empty",
    ),
    Bad("a blank site", 'sites = [""]\n' + THREE + MODE, 1, "sites[0].name", "this value is empty"),
    # what is inconsistent withgether
    Bad("a mode without its witness", THREE + DISK, 3, "quorum.mode", "add a [witness] table"),
    Bad(
        "disk-only without its disk",
        THREE + '[quorum]\nmode = "disk-only"',
        3,
        "quorum.mode",
        "Disk Only needs a disk witness",
    ),
    Bad(
        "a witness without its mode",
        THREE + MODE + "[witness]",
        4,
        "witness",
        "Node Majority does not use a witness; remove the [witness] table",
    ),
    Bad(
        "a witness of some kind without its mode",
        THREE + MODE + '[witness]\nkind = "disk"',
        4,
        "witness",
        "Node Majority does not use a witness",
    ),
    Bad(
        "the wrong kind of witness",
        THREE + DISK + '[witness]\nkind = "file-share"',
        5,
        "witness.kind",
        "needs a disk witness, but this is",
    ),
    Bad(
        "a kind of witness that nobody knows",
        THREE + DISK + '[witness]\nkind = "disc"',
        5,
        "witness.kind",
        "'disc' is not a valid value; did you mean 'disk'?",
    ),
    Bad(
        "a kind of witness with a word too many",
        THREE + DISK + '[witness]\nkind = "cloud-blob"',
        5,
        "witness.kind",
        "'cloud-blob' is not a valid value; did you mean 'cloud'?",
    ),
    Bad(
        "a witness that nobody reaches",
        THREE + DISK + "[witness]\nreached_by = []",
        5,
        "witness.reached_by",
        "no node reaches the witness",
    ),
    Bad(
        "a witness reached twice by one node",
        THREE + DISK + '[witness]\nreached_by = ["A", "A"]',
        5,
        "witness.reached_by[1]",
        "'A' is given twice",
    ),
    Bad(
        "a node twice", 'nodes = ["A", "B", "A"]\n' + MODE, 1, "nodes[2].name", "'A' is given twice"
    ),
    Bad(
        "a node twice, some lines apart",
        'nodes = [\n  "A",\n  "B",\n  "A",\n]\nquorum.mode = "node-majority"',
        4,
        "nodes[2].name",
        "'A' is given twice",
    ),
    Bad(
        "a site twice",
        'sites = ["x", "x"]\n' + THREE + MODE,
        1,
        "sites[1].name",
        "the name 'x' is given twice",
    ),
    # what only the reader sees
    Bad(
        "a node twice, once as a table",
        'nodes = ["A", { name = "A" }]\n' + MODE,
        1,
        "nodes[1].name",
        "'A' is given twice; names must be unique",
        schema_sees=False,
    ),
    Bad(
        "a witness reached by a stranger",
        THREE + DISK + '[witness]\nreached_by = ["A", "Z"]',
        5,
        "witness.reached_by[1]",
        "'Z' is not a node of this cluster; declared nodes: 'A', 'B', 'C'",
        schema_sees=False,
    ),
    Bad(
        "a node in a mistyped site",
        'sites = ["Berlin"]\n' + MODE + '[[nodes]]\nname = "A"\nsite = "Berln"',
        6,
        "nodes[0].site",
        "did you mean 'Berlin'?",
        schema_sees=False,
    ),
    Bad(
        "a node in a site where none is declared",
        MODE + '[[nodes]]\nname = "A"\nsite = "Berlin"',
        5,
        "nodes[0].site",
        'list all sites at the top, as in sites = ["East", "West"]',
        schema_sees=False,
    ),
    Bad(
        "a witness in an undeclared site",
        THREE + DISK + '[witness]\nsite = "Oslo"',
        5,
        "witness.site",
        'list all sites at the top, as in sites = ["East", "West"]',
        schema_sees=False,
    ),
    Bad(
        "nobody with a vote",
        'nodes = [{ name = "A", votes = 0 }]\n' + MODE,
        1,
        "nodes",
        "no node has a vote",
        schema_sees=False,
    ),
    Bad(
        "a whole number written as a fraction",
        MODE + '[[nodes]]\nname = "A"\nvotes = 1.0',
        5,
        "nodes[0].votes",
        "a whole number, not a decimal number",
        schema_sees=False,
    ),
    # what a cluster is exposed to
    Bad(
        "more than always",
        THREE + MODE + "[availability]\nnodes = 100.1",
        5,
        "availability.nodes",
        "100.1 is out of range; use 0 to 100 per cent",
    ),
    Bad(
        "a share of time that is no number",
        THREE + MODE + "[availability]\nnodes = nan",
        5,
        "availability.nodes",
        "this number is out of range",
        schema_sees=False,
    ),
    Bad(
        "an availability in words",
        THREE + MODE + '[availability]\nnodes = "99.9"',
        5,
        "availability.nodes",
        "a percentage, not the text '99.9'",
    ),
    Bad(
        "a risk that is a name alone",
        'risks = ["Rack"]\n' + THREE + MODE,
        1,
        "risks[0]",
        "this must be a table, not the text 'Rack'",
    ),
    Bad(
        "a risk to nothing",
        THREE + MODE + '[[risks]]\nname = "Rack"',
        4,
        "risks[0]",
        "the failure domain 'Rack' affects nothing; list the nodes",
        schema_sees=False,
    ),
    Bad(
        "a risk to a stranger",
        THREE + MODE + '[[risks]]\nname = "Rack"\nnodes = ["a", "Z"]',
        6,
        "risks[0].nodes[1]",
        "'Z' is not a node of this cluster; declared nodes: 'A', 'B', 'C'",
        schema_sees=False,
    ),
    Bad(
        "a risk to a site where none is declared",
        THREE + MODE + '[[risks]]\nname = "Rack"\nsites = ["Bonn"]',
        6,
        "risks[0].sites[0]",
        "'Bonn' is not one of the declared sites; declare the site",
        schema_sees=False,
    ),
    Bad(
        "a risk to a mistyped link",
        SITES + '[[links]]\nname = "Fibre"\nsites = ["x", "y"]\n'
        '[[risks]]\nname = "Rack"\nlinks = ["Fiber"]',
        10,
        "risks[0].links[0]",
        "did you mean 'Fibre'?",
        schema_sees=False,
    ),
    Bad(
        "a link within a site",
        SITES + '[[links]]\nname = "Fibre"\nsites = ["x"]',
        7,
        "links[0].sites",
        "the link 'Fibre' must connect two sites",
    ),
    Bad(
        "a risk to a witness that is not there",
        THREE + MODE + '[[risks]]\nname = "Rack"\nwitness = true',
        6,
        "risks[0].witness",
        "mentions a witness, but none was read",
        schema_sees=False,
    ),
    Bad(
        "a risk to a path that is not there",
        THREE + DISK + '[witness]\nreached_by = ["A"]\n[[risks]]\nname = "x"\npaths = ["B"]',
        8,
        "risks[0].paths[0]",
        "'B' has no path to the witness",
        schema_sees=False,
    ),
)
