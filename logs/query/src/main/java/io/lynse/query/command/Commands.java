package io.lynse.query.command;

import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Arguments;

import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** The commands of the query language. */
public final class Commands {
    /**
     * One name of a command.
     *
     * @param example a valid use, which starts with the name. Syntax errors show it.
     */
    public record Command(String name, String example, Function<Arguments, List<Stage>> parser) {}

    /** The commands of release 0.2.0. Older nodes refuse the others. */
    static final Set<String> RELEASED =
            Set.of(
                    """
                    search where eval stats timechart bin top rare sort head tail dedup table \
                    fields rename fillnull rex parse\
                    """
                            .split(" ", -1));

    /** Commands of related query languages. Unless they are implemented, they are refused. */
    static final Set<String> FOREIGN =
            Set.of(
                    """
                    addinfo anomalies collect fieldsummary geostats iplocation map \
                    materialize metadata mstats predict rest sendemail trendline tstats views\
                    """
                            .split(" ", -1));

    private static final SortedMap<String, Command> BY_NAME = new TreeMap<>();

    static {
        // Filters and single rows
        add("search timeout \"GET /a\" status>=500 NOT host=web-*", Search::parse);
        add("where status >= 500 and level != \"INFO\"", Where::parse);
        add("eval kb = bytes / 1024, agent = lower('user-agent')", Eval::parse);
        add("table _time, host", Projection::parseTable);
        add("fields - _raw, host", Projection::parseFields);
        add("rename uri as path", Rename::parse);
        add("fillnull value=0 bytes, retries", FillNull::parse);
        add("regex uri!=\"^/health\"", Rex::parseRegex);
        add("replace \"web-*\" with \"www-*\" in host", Replace::parse);
        add("strcat host \":\" port address", Strcat::parse);
        add("fieldformat bytes = tostring(bytes, \"commas\")", FieldFormat::parse);
        add("addtotals fieldname=total bytes_*", RowTotal::parse);
        add("foreach bytes_* [eval kb_<<MATCHSTR>> = '<<FIELD>>' / 1024]", Foreach::parse);

        // Extraction and multivalues
        add("rex field=message \"user (?<user>\\w+)\"", Rex::parse);
        add("parse json(message) as body", Parse::parse);
        for (String format : Parse.FORMATS.keySet())
            add(Unpack.PREFIX + format + " from message prefix \"m.\"", Unpack::parse);
        add("unpack_w3c header=\"date time c-ip sc-status\"", Unpack::parse);
        add("unpack_pattern \"%{user} took %{ms:int}\" from message", Unpack::parse);
        add("extract pairdelim=\";\" kvdelim=\":\"", Unpack::parseExtract);
        add("kv pairdelim=\";\" kvdelim=\":\"", Unpack::parseExtract);
        add("spath input=message output=ids path=items{}.id", Json::parseSpath);
        add("json field=message user.id as uid, items[0].sku", Json::parseJson);
        add("pack_json host, level into summary", Json::parsePack);
        add("pack host, level into summary", Json::parsePack);
        add("makemv delim=\",\" tags", MultivalueCommands::parseMakemv);
        add("nomv tags", MultivalueCommands::parseNomv);
        add("mvcombine delim=\",\" host", MultivalueCommands::parseMvcombine);
        add("mvexpand tags limit=10", Expand::parseMvexpand);
        add("expand tags", Expand::parseMvexpand);
        add("unroll field=items", Expand::parseExplode);
        add("explode tags as tag", Expand::parseExplode);

        // Time
        add("bin _time span=1h as hour", Bin::parse);
        add("bucket _time span=1h as hour", Bin::parse);
        add("timechart span=5m count by level", Timechart::parse);
        add("convert timeformat=\"%F %T\" ctime(first_seen) as day", Convert::parse);

        // Subsearches
        add("return 5 client=src_ip", Return::parse);
        add("format", Return::parseFormat);

        // Order and limits
        add("sort -count, host", Sort::parse);
        add("head 20", Head::parse);
        add("tail 20", Tail::parse);
        add("dedup host, user", Dedup::parse);
        add("reverse", _ -> List.of(new Reverse()));

        // Aggregation
        add("stats count, avg(bytes) as mean by host", Stats::parse);
        add("top 5 uri by host", Top::parse);
        add("rare 5 uri by host", Top::parse);

        // Across events
        add("eventstats avg(bytes) as mean by host", EventStats::parse);
        add("streamstats window=5 avg(bytes) as recent by host", StreamStats::parse);
        add("transaction session maxspan=5m startswith=\"login\"", Transaction::parse);
        add("join type=left user [from users | fields user, team]", Join::parse);
        add("append [search error | stats count]", Append::parse);
        add("appendcols [search error | stats count as errors]", AppendColumns::parse);
        add("appendpipe [stats sum(count) as count]", AppendPipe::parse);
        add("union [from web error] [from app error]", Append::parseUnion);
        add("multisearch [from web error] [from app error]", MultiSearch::parse);
        add("accum bytes as total", Accumulate::parse);
        add("delta bytes as change p=1", Lag::parseDelta);
        add("autoregress bytes p=1-3", Lag::parseAutoregress);
        add("filldown user, host", FillDown::parse);

        // The shape of a table
        add("chart count over host by status limit=5", Chart::parse);
        add("xyseries host status count", Pivot::parse);
        add("untable host metric value", Untable::parse);
        add("transpose 10 header_field=host", Transpose::parse);
        add("addcoltotals bytes labelfield=host label=Total", ColumnTotals::parse);
        add("makeresults count=3", MakeResults::parse);

        // Patterns
        add("patterns field=message max_templates=20", Patterns::parse);
        add("cluster t=0.8 showcount=true", Cluster::parse);
        add("matchpattern \"user <*> logged in\"", Patterns::parseMatch);
        add("similar \"the disk is failing\" limit=5", Similar::parse);

        // Lookup tables
        add("lookup hosts name AS host OUTPUT team", Lookup::parse);
        add("inputlookup hosts where team=shop", InputLookup::parse);
        add("outputlookup hosts append=true", OutputLookup::parse);

        // Lynx Flow
        add("let kb = bytes / 1024", Eval::parse);
        add("keep _time, host", Projection::parseTable);
        add("omit _raw, host", Projection::parseOmit);
        add("select _time, uri as path", Select::parse);
        add("group by host compute count() as hits, avg(bytes)", LynxFlow::group);
        add("every 5m by level compute count()", LynxFlow::every);
        add("order by hits desc, host", LynxFlow::order);
        add("take 20", LynxFlow::take);
        add("rank top 5 by bytes", LynxFlow::rank);
        add("topby 5 uri using sum(bytes) compute count()", LynxFlow::topBy);
        add("bottomby 5 uri using sum(bytes) compute count()", LynxFlow::topBy);
        add("bottom 5 uri by host", Top::parse);
        add("enrich avg(bytes) as mean by host", EventStats::parse);
        add("running window=10 avg(bytes) as mean by host", StreamStats::parse);
        add("slowest 5 uri by elapsed_ms", LynxFlow::slowest);
        add("latency elapsed_ms every 5m by host compute p50, p99, max", LynxFlow::latency);
        add("errors by host compute count(), dc(user)", LynxFlow::errors);
        add("rate per 5m by host", LynxFlow::rate);
        add("percentiles bytes by host", LynxFlow::percentiles);

        // Deletion
        add("delete", Delete::parse);
    }

    private Commands() {}

    private static void add(String example, Function<Arguments, List<Stage>> parser) {
        String name = example.split(" ", 2)[0];
        if (BY_NAME.put(name, new Command(name, example, parser)) != null)
            throw new IllegalStateException("two commands are named " + name);
    }

    /** Returns the commands by their names. These are in lower case. */
    public static SortedMap<String, Command> all() {
        return Collections.unmodifiableSortedMap(BY_NAME);
    }
}
