// What the fetcher does, step by step, in its own folder. Internal to this room: steps throw.
#pragma once

#include <functional>
#include <string>

#include "agent/client/artifacts/getter/order.hpp"

namespace drover::agent::fetch {

struct Failure {
    std::string message;
    bool recoverable{true};
};
[[noreturn]] inline void give_up(std::string message, bool recoverable = true) {
    throw Failure{std::move(message), recoverable};
}

// From now on this process may write below its working directory only, and read what programs need
// to run. Where it ran as root it is nobody.
void confine();

// All steps, in the working directory. The result is the folder `out`. `known_hosts` is the content
// of the file of that name that the agent's user has.
void fetch(const Order& order, const std::string& known_hosts);

// The body becomes the file `to`. Where the server has compressed it with gzip, it is decoded,
// unless `is_wanted` accepts the file as it came.
void download(const Order& order, const Source& source, const std::string& to,
              const std::function<bool()>& is_wanted = {});

// A checksum in lower-case hexadecimal digits, which are empty where the source has none.
struct Checksum {
    std::string algorithm, digits;
};
[[nodiscard]] Checksum expected_checksum(const Order& order, const Source& source);
[[nodiscard]] std::string digits_of_file(const std::string& algorithm, const std::string& file);

// The one folder below `root` that the glob pattern names. No link is followed.
[[nodiscard]] std::string find_folder(const std::string& root, const std::string& pattern);
// `kind` is a result of archive_kind(). `name` is for content that has no name of its own.
void unpack(const Order& order, const std::string& kind, const std::string& file,
            const std::string& into, const std::string& name);
void clone(const Order& order, const Source& source, const std::string& known_hosts,
           const std::string& into);
// No link leads out of the folder, no file has special rights, and it is not too large.
void inspect(const Order& order, const std::string& folder);

}  // namespace drover::agent::fetch
