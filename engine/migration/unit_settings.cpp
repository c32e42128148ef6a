#include "engine/migration/unit_settings.hpp"

#include <algorithm>
#include <map>

#include "engine/base/strings.hpp"
#include "engine/base/text.hpp"

namespace drover::migration {
namespace {

using Settings = std::map<std::string, std::vector<std::string>>;

constexpr std::size_t value_bytes_max = 200;

bool is_one_of(std::string_view word, std::string_view words) {
    return std::ranges::count(split<std::string_view>(words, ' '), word) != 0;
}

// These keys add up, and their values are lists of words.
bool is_list(std::string_view key) {
    return is_one_of(key, "After Wants Requires BindsTo RequiresMountsFor");
}

Settings settings_in(std::string_view text) {
    Settings all;
    std::string line;
    for (const std::string_view part : split<std::string_view>(text, '\n')) {
        const std::string_view content = trimmed(part, " \t\r");
        if (content.starts_with('#') || content.starts_with(';')) continue;
        line += content;
        if (line.ends_with('\\')) {
            line.back() = ' ';
            continue;
        }
        const std::string whole = std::exchange(line, {});
        const std::size_t equals = whole.find('=');
        if (equals == std::string::npos) continue;
        const std::string key{trimmed(std::string_view{whole}.substr(0, equals))};
        const std::string value{trimmed(std::string_view{whole}.substr(equals + 1))};
        auto& values = all[key];
        const bool adds = is_list(key) || key.starts_with("Environment") || key.starts_with("Exec");
        if (value.empty() || !adds) values.clear();
        if (!is_list(key) && !value.empty()) values.push_back(value);
        if (!is_list(key)) continue;
        for (std::string& word : split<std::string>(value, ' ', EmptyParts::skip))
            values.push_back(std::move(word));
    }
    return all;
}

// These say how systemd supervises the agent, and do not reach a task.
bool is_about_agent(std::string_view key) {
    return key.starts_with("Timeout") || key.starts_with("Restart") ||
           key.starts_with("StartLimit") ||
           is_one_of(key, "Description Documentation Type ExecReload KillMode KillSignal WantedBy");
}

bool has_same_effect(const std::string& key, const std::string& value, const Settings& own) {
    if (key == "User" || key == "Group") {
        if (value == "root" && !own.contains(key)) return true;
    }
    if (key == "ExecStart") {
        const auto words = split<std::string_view>(value, ' ', EmptyParts::skip);
        return std::ranges::all_of(words, [](std::string_view word) {
            return !word.starts_with('-') || word.starts_with("-config");
        });
    }
    const auto found = own.find(key);
    if (found == own.end()) return false;
    return std::ranges::any_of(found->second, [&](const std::string& other) {
        // The guide copies Nomad's files, and with them this one.
        if (key == "EnvironmentFile" && value.ends_with("/etc/nomad.d/nomad.env")) return true;
        return other == value || (key.starts_with("Limit") && other.starts_with(value + ":"));
    });
}

}  // namespace

Findings compare_units(const std::string& name, std::string_view nomad,
                       const std::optional<std::string>& own) {
    using enum Finding::Kind;
    const std::string subject = "unit " + name;
    Settings theirs = settings_in(nomad);
    Findings all{{moves, subject, ""}};
    if (theirs["KillMode"].empty() || !is_one_of(theirs["KillMode"].back(), "process none"))
        all.insert({blocks, subject,
                    "systemd would end the tasks with Nomad; set KillMode=process, and run "
                    "`systemctl daemon-reload`"});
    if (!own) {
        all.insert({differs, subject, "it was not compared, because drover.service is missing"});
        return all;
    }
    const Settings ours = settings_in(*own);
    for (const auto& [key, values] : theirs) {
        for (const std::string& value : values) {
            if (is_about_agent(key) || has_same_effect(key, value, ours)) continue;
            // A variable's value may be a secret.
            const std::string shown =
                key == "Environment" ? value.substr(0, value.find('=')) + "=..." : value;
            all.insert({differs, subject,
                        "drover.service lacks " + clean_text(key + "=" + shown, value_bytes_max) +
                            "; add it with `systemctl edit drover`"});
        }
    }
    return all;
}

}  // namespace drover::migration
