#include "agent/cli/flags.hpp"

#include <algorithm>

#include "engine/base/duration.hpp"
#include "engine/base/near.hpp"
#include "engine/base/numbers.hpp"

namespace drover::agent::cli {
namespace {

const FlagSpec* find(const std::vector<FlagSpec>& known, std::string_view name) {
    const auto found = std::find_if(known.begin(), known.end(),
                                    [&](const FlagSpec& one) { return one.name == name; });
    return found == known.end() ? nullptr : &*found;
}

tl::unexpected<Error> unknown(const std::vector<FlagSpec>& known, const std::string& name) {
    std::vector<std::string> names;
    for (const auto& one : known) names.emplace_back(one.name);
    std::string guess;
    for (const std::string& similar : near_names(name, names))
        guess += (guess.empty() ? ". Did you mean -" : " or -") + similar;
    return fail(Errc::invalid_argument,
                "no such option: -" + name + guess + (guess.empty() ? "" : "?"));
}

bool is_truth(const std::string& text) {
    return text == "true" || text == "1" || text == "t" || text == "TRUE";
}
bool is_falsehood(const std::string& text) {
    return text == "false" || text == "0" || text == "f" || text == "FALSE";
}

}  // namespace

std::optional<std::int64_t> parse_count(std::string_view text) {
    const auto number = parse_number<std::int64_t>(text);
    return number >= 0 ? number : std::nullopt;
}

std::optional<bool> parse_truth(std::string_view text) {
    for (const std::string_view yes : {"1", "t", "T", "true", "TRUE", "True"}) {
        if (text == yes) return true;
    }
    for (const std::string_view no : {"0", "f", "F", "false", "FALSE", "False"}) {
        if (text == no) return false;
    }
    return std::nullopt;
}

std::vector<FlagSpec> joined_flags(std::vector<FlagSpec> first,
                                   const std::vector<FlagSpec>& second) {
    first.insert(first.end(), second.begin(), second.end());
    return first;
}

std::size_t own_arguments(const std::vector<FlagSpec>& known,
                          const std::vector<std::string>& arguments) {
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        const std::string& argument = arguments[i];
        if (argument.size() < 2 || argument[0] != '-') return i + 1;
        if (argument == "--") return std::min(i + 2, arguments.size());
        if (argument.find('=') != std::string::npos) continue;
        const FlagSpec* const spec = find(known, argument.substr(argument[1] == '-' ? 2 : 1));
        if (spec != nullptr && spec->takes_value) ++i;
    }
    return arguments.size();
}

Result<Flags> Flags::parse(const std::vector<FlagSpec>& known,
                           const std::vector<std::string>& arguments) {
    Flags flags;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        const std::string& argument = arguments[i];
        if (argument == "--") {
            flags.positional_.insert(flags.positional_.end(),
                                     arguments.begin() + static_cast<std::ptrdiff_t>(i) + 1,
                                     arguments.end());
            break;
        }
        if (argument.size() < 2 || argument[0] != '-') {
            flags.positional_.push_back(argument);
            continue;
        }
        std::string name = argument.substr(argument[1] == '-' ? 2 : 1);
        const auto equals = name.find('=');
        std::optional<std::string> value;
        if (equals != std::string::npos) {
            value = name.substr(equals + 1);
            name.erase(equals);
        }
        const FlagSpec* const spec = find(known, name);
        if (spec == nullptr) return unknown(known, name);
        if (spec->takes_value && !value) {
            if (i + 1 == arguments.size())
                return fail(Errc::invalid_argument,
                            "-" + name + " needs a value: -" + name + "=<value>");
            value = arguments[++i];
        }
        if (!spec->takes_value && value && !is_truth(*value) && !is_falsehood(*value)) {
            return fail(Errc::invalid_argument,
                        "-" + name + " \"" + *value + "\": write true or false");
        }
        flags.values_[name].push_back(value.value_or("true"));
    }
    return flags;
}

bool Flags::on(std::string_view name) const { return on(name, false); }

bool Flags::on(std::string_view name, bool absent) const {
    const std::string* const told = value(name);
    return told == nullptr ? absent : is_truth(*told);
}

const std::string* Flags::value(std::string_view name) const {
    const auto found = values_.find(name);
    return found == values_.end() ? nullptr : &found->second.back();
}

std::string Flags::value_or(std::string_view name, std::string_view absent) const {
    const std::string* const told = value(name);
    return told == nullptr ? std::string{absent} : *told;
}

Result<std::int64_t> Flags::count(std::string_view name, std::int64_t absent) const {
    const std::string* const told = value(name);
    if (told == nullptr) return absent;
    if (const auto read = parse_count(*told)) return *read;
    return fail(Errc::invalid_argument,
                "-" + std::string{name} + "=\"" + *told + "\": write a number, 0 or more");
}

Result<Duration> Flags::duration(std::string_view name, Duration absent) const {
    const std::string* const told = value(name);
    if (told == nullptr) return absent;
    if (const auto read = parse_duration(*told); read && *read >= Duration{}) return *read;
    return fail(Errc::invalid_argument,
                "-" + std::string{name} + "=\"" + *told + "\": write a duration such as 30s");
}

std::vector<std::string> split_at_commas(const std::vector<std::string>& values) {
    std::vector<std::string> words;
    for (const std::string& value : values) {
        for (std::size_t at = value.find_first_not_of(", "); at != std::string::npos;) {
            const std::size_t end = value.find(',', at);
            const std::string word = value.substr(at, end - at);
            words.push_back(word.substr(0, word.find_last_not_of(' ') + 1));
            at = value.find_first_not_of(", ", end);
        }
    }
    return words;
}

std::vector<std::pair<std::string, std::string>> Flags::renamed(
    std::initializer_list<std::pair<const char*, const char*>> names) const {
    std::vector<std::pair<std::string, std::string>> given;
    for (const auto& [flag, name] : names) {
        if (const std::string* const told = value(flag)) given.emplace_back(name, *told);
    }
    return given;
}

std::vector<std::string> Flags::values(std::string_view name) const {
    const auto found = values_.find(name);
    return found == values_.end() ? std::vector<std::string>{} : found->second;
}

}  // namespace drover::agent::cli
