// The rules of a job, one function per kind of object. Each finding names where it applies, which
// value broke the rule, and what would satisfy it.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "engine/base/duration.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "engine/jobspec/jobspec.hpp"
#include "engine/schema/objects/port_index.hpp"

namespace drover::jobspec {

// Where findings are collected. `where` is the path that the current object is reached by.
class Findings {
public:
    Findings(Validation& validation, std::string where)
        : validation_{validation}, where_{std::move(where)} {}

    void error(std::string text) { add(validation_.errors, std::move(text)); }
    void warning(std::string text) { add(validation_.warnings, std::move(text)); }
    void require(bool holds, std::string text) {
        if (!holds) error(std::move(text));
    }
    // For a part of this object: `task "web"`.
    [[nodiscard]] Findings at(const std::string& part) const {
        return Findings{validation_, where_.empty() ? part : where_ + ", " + part};
    }

private:
    // A job of ten thousand broken groups gets no answer of ten thousand lines.
    void add(std::vector<std::string>& findings, std::string text) {
        constexpr std::size_t count_max = 100;
        if (findings.size() > count_max) return;
        if (findings.size() == count_max)
            text = "more follow, which are left out";
        else if (!where_.empty())
            text = where_ + ": " + text;
        findings.push_back(std::move(text));
    }

    Validation& validation_;
    std::string where_;
};

// Joins the errors into one that starts with `title`. Succeeds if there are none.
[[nodiscard]] Result<void> result_of(const Validation& validation, std::string title);

// Letters, digits and `extra`, between 1 and `size_max` of them.
[[nodiscard]] bool is_name(std::string_view text, std::string_view extra, std::size_t size_max);
// Whether a path leads out of the folder so many levels above the one that it begins in: a task's
// folder is one below that of its allocation, which other tasks share.
[[nodiscard]] bool escapes(std::string_view path, std::int64_t levels = 0);

enum class Level { job, group, task };
void validate_constraints(const google::protobuf::RepeatedPtrField<schema::Constraint>& constraints,
                          Level level, const Findings& findings);
void validate_affinities(const google::protobuf::RepeatedPtrField<schema::Affinity>& affinities,
                         const Findings& findings);
void validate_spreads(const google::protobuf::RepeatedPtrField<schema::Spread>& spreads,
                      const Findings& findings);
void validate_update(const schema::UpdateStrategy& update, Findings findings);

void validate_group(const schema::Job& job, const schema::TaskGroup& group, Findings findings);
void validate_connect(const schema::TaskGroup& group, const schema::DeclaredPorts& ports,
                      const Findings& findings);
void validate_networks(const schema::TaskGroup& group, Findings findings);
void validate_task(const schema::Job& job, const schema::TaskGroup& group, const schema::Task& task,
                   const schema::DeclaredPorts& ports, Findings findings);
void validate_resources(const schema::Task& task, Findings findings);
void validate_templates(const schema::Task& task, Findings findings);
void validate_services(const schema::TaskGroup& group, const schema::Task* task,
                       const schema::DeclaredPorts& ports, Findings findings);

}  // namespace drover::jobspec
