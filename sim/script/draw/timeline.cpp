// Draws the rounds of chaos and rest. See sections.hpp.
#include <algorithm>
#include <utility>

#include "engine/base/duration.hpp"
#include "engine/state/features.hpp"
#include "sim/scenario/message_kinds.hpp"
#include "sim/script/draw/sections.hpp"
#include "sim/script/draw/step_kinds.hpp"

namespace drover::sim {
namespace {

constexpr std::uint64_t last_registration_ms = 20'000;
// No pattern begins later in a round. A run costs about as much as it lasts.
constexpr std::uint64_t round_length_max_ms = 150'000;
constexpr std::uint8_t common_weight_max = 6;

// Returns each kind that fits `traits` as often as its weight says.
std::vector<const StepKind*> weighted_kinds(std::span<const StepKind> kinds, const Traits& traits) {
    std::vector<const StepKind*> weighted;
    for (const StepKind& kind : kinds) {
        if (meets(traits, kind.needs)) weighted.insert(weighted.end(), kind.weight, &kind);
    }
    return weighted;
}

// One chaos phase. Rare bugs need several faults on the same object at nearly the same time, so a
// round uses only a few kinds of steps, and aims most of them at one server, node and job.
class RoundDrawer {
public:
    RoundDrawer(Drawer& draw, const DrawnCluster& cluster, const std::vector<DrawnJob>& jobs,
                std::uint64_t round)
        : draw_{draw}, cluster_{cluster}, jobs_{jobs}, focus_{draw.one_of(jobs)}, round_{round} {
        focus_on("server", "<leader|" + numbered("server(", cluster.servers, ")") + ">");
        const std::string node = numbered("node(", cluster.nodes, ")");
        focus_on("node", "<node(1)|" + node + "|" + node + "|<nodes|node(rack=r1)>>");
        draw.define(
            "upset",
            "<crash, target: leader, restart: 2s|exit-tasks, target: <@node>, code: 1|restart-job, "
            "job: <@job>|fail-checks, target: <@node>, for: 40s|register-job, job: <@job><50%, "
            "in_place: true>|scale-job, job: <@job>, count: <1|3>|drain, target: <@node>, for: "
            "<@time>|partition, target: <@node>, for: 60s>");
        draw.define("time", draw.text("<short|medium|medium|long>").insert(0, "<@") + ">");
        gap_max_ms_ = draw.number(2'000, 30'000);
        // Most first rounds wait for the cluster to form.
        if (round == 1 && draw.percent(75)) now_ms_ = draw.number(8'000, 25'000);
    }

    // A handover takes minutes and shows an overlap only if both copies can run. It therefore gets
    // a head start on the other steps, unless they are to hit the cluster while it forms.
    void add_handover() {
        const auto weighted = weighted_kinds(handover_kinds(), cluster_.traits);
        if (weighted.empty() || now_ms_ == 0) return;
        now_ms_ += last_registration_ms;
        add(draw_.one_of(weighted)->pattern);
        now_ms_ += draw_.number(0, 120'000);
    }

    void add_steps(std::span<const StepKind> kinds) {
        const auto weighted = weighted_kinds(kinds, focus_.traits);
        std::vector<const StepKind*> chosen;
        // The heavy kinds of a job's features must not crowd out the faults that any cluster has.
        auto common = weighted;
        std::erase_if(common,
                      [](const StepKind* kind) { return kind->weight > common_weight_max; });
        for (auto left = draw_.number(2, 7); left > 0; --left)
            chosen.push_back(draw_.one_of(draw_.percent(25) ? common : weighted));
        const std::uint64_t last_ms = now_ms_ + round_length_max_ms;
        for (auto left = draw_.number(4, 12); left > 0 && now_ms_ < last_ms; --left) {
            const StepKind& kind = *draw_.one_of(chosen);
            const DrawnJob& other = draw_.one_of(jobs_);
            const DrawnJob& job =
                meets(other.traits, kind.needs) && draw_.percent(50) ? other : focus_;
            draw_.define("job", job.id);
            draw_.define("other job", (&job == &jobs_.front() ? jobs_.back() : jobs_.front()).id);
            draw_.define("message", std::string{draw_.one_of(message_kind_names)});
            add(kind.pattern);
        }
    }

    // The upgrade runs beside the round's other steps. A rollback comes only before finalizing.
    void add_upgrade() {
        const bool is_release = !cluster_.release.empty();
        draw_.define("old", is_release ? "release: " + cluster_.release
                                       : "level: " + std::to_string(cluster_.level));
        draw_.define(
            "new", is_release ? "release: HEAD" : "level: " + std::to_string(state::newest_level));
        const std::uint64_t end_ms = std::exchange(now_ms_, now_ms_ / 2);
        if (is_release && draw_.percent(30))
            add("upgrade, target: <@node>, <@new><50% & downgrade, target: nodes, <@old>>");
        if (draw_.percent(40))
            add("upgrade, target: <@server>, <@new> & downgrade, target: servers, <@old>");
        for (std::uint64_t server = 1; server <= cluster_.servers; ++server)
            add("upgrade, target: server(" + std::to_string(server) + "), <@new>");
        if (is_release) add("upgrade, target: <nodes|nodes|<@node>>, <@new>");
        if (draw_.percent(80)) add("finalize, target: leader, every: 10s");
        now_ms_ = std::max(now_ms_, end_ms) + 20'000;
    }

    // Launches that overlap and are retried without end would outgrow any cluster, which then never
    // rests. Their operator stops the parent at the end of the round, and the children go on.
    void stop_runaway_jobs() {
        for (const DrawnJob& job : jobs_) {
            const auto has = [&](std::string_view text) { return job.yaml.contains(text); };
            if (!job.traits.contains("failing") || !has("prohibit_overlap = false") ||
                !has("unlimited = true"))
                continue;
            now_ms_ = seconds() * 1000;
            add("stop-job, job: " + job.id);
        }
    }

    [[nodiscard]] const std::string& steps() const { return steps_; }
    [[nodiscard]] std::uint64_t seconds() const {
        return std::max({now_ms_, faults_end_ms_, round_ == 1 ? last_registration_ms : 0}) / 1000 +
               1;
    }

private:
    void focus_on(const std::string& name, const std::string& any) {
        const std::string focus = draw_.text(any);
        draw_.define(name, "<" + focus + "|" + focus + "|" + focus + "|" + any + ">");
    }

    std::uint64_t gap_ms(char link) {
        if (link == '+') return draw_.number(16, 1000);
        if (link == '/') return draw_.number(2'000, 8'000);
        if (link == '=') return draw_.number(40'000, 50'000);
        if (link == '~') return draw_.number(12'000, 30'000);
        return draw_.number(draw_.percent(25) ? 1 : gap_max_ms_ / 8, gap_max_ms_);
    }

    void add(std::string_view pattern) {
        char link = '&';
        for (std::string rest = draw_.text(pattern); !rest.empty();) {
            const std::string step =
                rest.substr(0, std::min({rest.find(" & "), rest.find(" + "), rest.find(" / "),
                                         rest.find(" = "), rest.find(" ~ ")}));
            now_ms_ += gap_ms(link);
            steps_ += "  - {round: " + std::to_string(round_) + ", at: " + std::to_string(now_ms_) +
                      "ms, do: " + step + ", optional: true}\n";
            note_duration(step);
            if (!rest.erase(0, step.size()).empty()) link = rest[1];
            rest.erase(0, 3);
        }
    }

    void note_duration(const std::string& step) {
        for (const std::string_view key : {" for: ", " restart: "}) {
            const std::size_t at = step.find(key);
            if (at == std::string::npos) continue;
            const std::string value = step.substr(at + key.size());
            const auto time = std::chrono::ceil<std::chrono::milliseconds>(
                drover::parse_duration(value.substr(0, value.find(','))).value());
            faults_end_ms_ =
                std::max(faults_end_ms_, now_ms_ + static_cast<std::uint64_t>(time.count()));
        }
    }

    Drawer& draw_;
    const DrawnCluster& cluster_;
    const std::vector<DrawnJob>& jobs_;
    const DrawnJob& focus_;
    std::uint64_t round_;
    std::uint64_t gap_max_ms_{}, now_ms_{}, faults_end_ms_{};
    std::string steps_;
};

}  // namespace

std::string draw_timeline(Drawer draw, VerbTable verbs, const DrawnCluster& cluster,
                          const std::vector<DrawnJob>& jobs) {
    draw.define("machine", "<<@server>|<@node>>");
    draw.define("holder", "'holder(alloc=<@job>[0])'");
    draw.define("writer", "'holder(alloc=writer[0])'");
    draw.define("single", "'holder(alloc=single[0])'");
    draw.define("flap", "fail-checks, target: nodes, for: <1500..5000>ms");
    draw.define("short", "<100..8000>ms");
    draw.define("medium", "<2..50>s");
    draw.define("long", "<16..240>s");
    std::string timeline = "timeline:\n", phases = "phases:\n";
    // A node without its CSI plugin gives up a mount after 10 minutes, and an unmount after 5 more.
    const char* const limit = cluster.traits.contains("csi-operator") ? "30m" : "15m";
    const std::vector<StepKind> kinds = step_kinds(verbs);
    const std::uint64_t rounds = draw.number(2, 3);
    const std::uint64_t upgrade_round =
        cluster.traits.contains("upgrade") ? draw.number(1, rounds) : 0;
    for (std::uint64_t number = 1; number <= rounds; ++number) {
        RoundDrawer round{draw, cluster, jobs, number};
        if (number == 1) round.add_handover();
        round.add_steps(kinds);
        if (number == upgrade_round) round.add_upgrade();
        round.stop_runaway_jobs();
        timeline += round.steps();
        phases += "  - {name: chaos, for: " + std::to_string(round.seconds()) + "s}\n";
        phases += std::string{"  - {name: "} + (number < rounds ? "rest" : "liveness") +
                  ", converge: " + limit;
        if (number == rounds && meets(cluster.traits, "peers,!upgrade"))
            phases += draw.text("<30%, core: random-quorum, others: cut-off>");
        phases += "}\n";
    }
    return timeline + phases;
}

}  // namespace drover::sim
