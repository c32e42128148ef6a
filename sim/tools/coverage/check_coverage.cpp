#include "sim/tools/coverage/check_coverage.hpp"

#include <algorithm>
#include <iomanip>
#include <sstream>
#include <vector>

#include "engine/base/duration.hpp"
#include "engine/base/strings.hpp"

namespace drover::sim {
namespace {

struct CheckCount {
    std::string name;
    std::uint64_t cases{}, excused{};
    std::vector<Excuse> excuses;
};

// The other classes of checks judge the scenario or the simulator, not the product.
std::vector<CheckCount> counts_by_check(const Tally& tally) {
    std::vector<CheckCount> counts;
    for (const CheckForm& check : check_forms) {
        if (check.verdict != Class::safety && check.verdict != Class::liveness) continue;
        CheckCount count{std::string{check.name}, tally.cases(check), 0, {}};
        for (const Excuse& excuse : all_excuses()) {
            if (excuse.check.form().name != check.name) continue;
            count.excuses.push_back(excuse);
            count.excused += tally.excused(excuse);
        }
        counts.push_back(std::move(count));
    }
    std::ranges::sort(counts, {}, &CheckCount::name);
    return counts;
}

}  // namespace

std::string checks_as_text(const Tally& tally) {
    std::ostringstream text;
    text << std::fixed << std::setprecision(2);
    for (const CheckCount& check : counts_by_check(tally)) {
        text << "check " << check.name << ": " << check.cases << " judged, " << check.excused
             << " excused";
        if (check.excused > 0 && check.cases > 0)
            text << " ("
                 << 100.0 * static_cast<double>(check.excused) / static_cast<double>(check.cases)
                 << " %)";
        text << "\n";
        for (const Excuse& excuse : check.excuses)
            text << "  " << excuse.name << ": " << tally.excused(excuse) << ", for at most "
                 << duration_text(excuse.bound) << ". " << excuse.reason << "\n";
    }
    return text.str();
}

schema::JsonValue checks_as_json(const Tally& tally) {
    using Object = schema::JsonValue::Object;
    Object checks;
    for (const CheckCount& check : counts_by_check(tally)) {
        Object excuses;
        for (const Excuse& excuse : check.excuses)
            excuses.emplace_back(std::string{excuse.name},
                                 Object{{"excused", tally.excused(excuse)},
                                        {"bound_ns", std::int64_t{excuse.bound.count()}},
                                        {"reason", std::string{excuse.reason}}});
        checks.emplace_back(
            check.name,
            Object{{"judged", check.cases}, {"excused", check.excused}, {"excuses", excuses}});
    }
    return checks;
}

std::string omissions_as_text(const Tally& tally) {
    std::ostringstream text;
    for (const Omission& omission : all_omissions()) {
        const auto [judged, omitted] = tally.share(omission);
        if (omitted == 0) continue;
        text << (judged == 0 ? "off: " : "sampled: ")
             << joined(split<std::string>(omission.checks, ' '), ", ") << "\n  " << omitted
             << " of " << judged + omitted << " " << omission.cases << " not judged. "
             << omission.reason << "\n";
    }
    return text.str();
}

schema::JsonValue omissions_as_json(const Tally& tally) {
    schema::JsonValue::Array all;
    for (const Omission& omission : all_omissions()) {
        const auto [judged, omitted] = tally.share(omission);
        if (omitted == 0) continue;
        const auto checks = split<std::string>(omission.checks, ' ');
        all.emplace_back(schema::JsonValue::Object{
            {"name", std::string{omission.name}},
            {"status", std::string{judged == 0 ? "off" : "sampled"}},
            {"checks", schema::JsonValue::Array(checks.begin(), checks.end())},
            {"cases", std::string{omission.cases}},
            {"judged", judged},
            {"not_judged", omitted},
            {"reason", std::string{omission.reason}}});
    }
    return all;
}

std::string omissions_line(const Tally& tally) {
    std::string line;
    for (const Omission& omission : all_omissions()) {
        const auto [judged, omitted] = tally.share(omission);
        line += std::to_string(judged) + " " + std::to_string(omitted) + " ";
    }
    return line + "\n";
}

void add_omissions(Tally& tally, const std::string& line) {
    std::istringstream numbers{line};
    for (const Omission& omission : all_omissions()) {
        Tally::Share share;
        if (numbers >> share.judged >> share.omitted) tally.count(omission, share);
    }
}

}  // namespace drover::sim
