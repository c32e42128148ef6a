// Flags as Go programs take them: -flag=value, -flag value, one dash or two, booleans alone or with
// =false. Flags may stand before or after positional arguments; "--" ends them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::agent::cli {

struct FlagSpec {
    std::string_view name;
    bool takes_value{};
    std::string_view help;  // one line; empty: it is taken for Nomad's sake, and has no effect
    std::string_view variable{};  // of the environment: it counts where the flag is left out
};

// How many of the arguments come before the first positional one, and that one: flags behind it
// may belong to another program, as `-l` does in `alloc exec ALLOCATION ls -l`.
[[nodiscard]] std::size_t own_arguments(const std::vector<FlagSpec>& known,
                                        const std::vector<std::string>& arguments);

// "a, b" and "c" are three words. Empty ones are left out.
[[nodiscard]] std::vector<std::string> split_at_commas(const std::vector<std::string>& values);

// Returns nothing unless all of the text is a decimal number that is 0 or more.
[[nodiscard]] std::optional<std::int64_t> parse_count(std::string_view text);
// Takes the words of Go's strconv.ParseBool.
[[nodiscard]] std::optional<bool> parse_truth(std::string_view text);

[[nodiscard]] std::vector<FlagSpec> joined_flags(std::vector<FlagSpec> first,
                                                 const std::vector<FlagSpec>& second);

class Flags {
public:
    // Errors name the flag and, where one is close, what was probably meant.
    [[nodiscard]] static Result<Flags> parse(const std::vector<FlagSpec>& known,
                                             const std::vector<std::string>& arguments);

    [[nodiscard]] bool on(std::string_view name) const;  // of a boolean; false where absent
    [[nodiscard]] bool on(std::string_view name, bool absent) const;
    [[nodiscard]] const std::string* value(std::string_view name) const;  // the last one
    [[nodiscard]] std::string value_or(std::string_view name, std::string_view absent) const;
    // Neither is negative. Errors name the flag and its value.
    [[nodiscard]] Result<std::int64_t> count(std::string_view name, std::int64_t absent) const;
    [[nodiscard]] Result<Duration> duration(std::string_view name, Duration absent) const;
    [[nodiscard]] std::vector<std::string> values(std::string_view name) const;
    // Takes pairs of a flag and its name in the API. Returns that name and the value of each flag
    // that is given.
    [[nodiscard]] std::vector<std::pair<std::string, std::string>> renamed(
        std::initializer_list<std::pair<const char*, const char*>> names) const;
    [[nodiscard]] const std::vector<std::string>& positional() const { return positional_; }

private:
    std::map<std::string, std::vector<std::string>, std::less<>> values_;
    std::vector<std::string> positional_;
};

}  // namespace drover::agent::cli
