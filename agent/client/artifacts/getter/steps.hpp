// Declares the steps of the getter. They report errors by throwing Failure, so only the getter's
// own sources may include this file.
#pragma once

#include <functional>
#include <string>

#include "agent/client/artifacts/getter/fetch_request.hpp"

namespace drover::agent::fetch {

struct Failure {
    std::string message;
    bool recoverable{true};
    long status{};  // of HTTP
};
[[noreturn]] inline void give_up(std::string message, bool recoverable = true) {
    throw Failure{std::move(message), recoverable};
}

// After this call the process can write only below its working directory, and can otherwise read
// only system files. A root process becomes the user nobody. Windows restricts nothing.
void confine();
// Ends the process after this time, even if its agent hangs.
void end_after(unsigned seconds);
// Returns the home directory of the agent's user, or an empty string.
[[nodiscard]] std::string home_directory();

// Runs all steps in the working directory, and leaves the result in the directory `out`.
// `known_hosts` is the content of the agent user's known_hosts file.
void fetch(const FetchRequest& request, const std::string& known_hosts);

// Fails if the system would take a part of the path for something else, such as a drive.
void check_file_names(const std::string& path);

// Saves the response body as the file `to`. A gzip-encoded body is decoded, unless `is_wanted`
// accepts the file as it was received.
void download(const FetchRequest& request, const Source& source, const std::string& to,
              const std::function<bool()>& is_wanted = {});

// Downloads the objects below the source's key. Returns false if there are none.
bool download_s3_prefix(FetchRequest request, const Source& source, const std::string& into);

// `digits` is lower-case hexadecimal, or empty if the source has no checksum.
struct Checksum {
    std::string algorithm, digits;
};
[[nodiscard]] Checksum expected_checksum(const FetchRequest& request, const Source& source);
[[nodiscard]] std::string digits_of_file(const std::string& algorithm, const std::string& file);

// Returns the one directory below `root` that matches the glob pattern. Symlinks are not followed.
[[nodiscard]] std::string find_folder(const std::string& root, const std::string& pattern);
// `kind` is a result of archive_kind(). `name` is the output name for a single compressed file,
// such as a .gz file.
void unpack(const FetchRequest& request, const std::string& kind, const std::string& file,
            const std::string& into, const std::string& name);
void clone(const FetchRequest& request, const Source& source, const std::string& known_hosts,
           const std::string& into);
// Fails if a symlink points outside `folder` or the content is too large, and clears setuid, setgid
// and sticky bits on files.
void inspect(const FetchRequest& request, const std::string& folder);

}  // namespace drover::agent::fetch
