// What a host tells the engine about a node's templates, and what the engine asks of it. The host
// renders, compares and writes text, and fetches data. The engine decides when.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "engine/base/report.hpp"
#include "engine/base/result.hpp"
#include "engine/client/boundary.hpp"
#include "engine/schema/json_value.hpp"
#include "engine/templates/settings.hpp"

namespace drover::schema {
class Template;
}

namespace drover::templates {

using TaskId = std::uint64_t;  // one start of a task
using FetchId = std::uint64_t;
using TemplatePtr = std::shared_ptr<const schema::Template>;

// One template of a task. The task's `secret` blocks have the index after its last template.
struct Holder {
    TaskId task{};
    std::size_t part{};
    friend auto operator<=>(const Holder&, const Holder&) = default;
};

struct TaskSpec {
    client::TaskKey key;
    std::vector<TemplatePtr> templates;
    WaitRules rules{};
    bool keeps_templates{};  // see StartTask::keeps_templates
    bool is_recovered{};     // it was running when the agent started
    bool has_secrets_in_env{};
};

// Remote data that a template reads, such as a variable or the instances of a service.
struct Lookup {
    // Lookups with equal keys share one fetch and its value, so the key must include everything
    // that determines access. The key is never shown to users.
    std::string key;
    std::string name;  // for events and the log: "nomad.var.block(nomad/jobs/web@default)"
    Retry retry{};
    // The host's means of fetching it, which may hold the credentials of the subscriber's task. It
    // comes back in Fetch, until that task ends.
    std::shared_ptr<const void> source{};
};

struct LookupState {
    std::shared_ptr<const schema::JsonValue> value{};  // the latest value, or null
    bool is_answered{};                                // a fetch has succeeded or failed
    std::optional<Error> failure{};                    // the error of the latest fetch
    bool retries_exhausted{};  // the retry limit is exceeded; the fetches go on anyway
};

// ---- completions

struct Fetched {
    // This is nullopt if the data does not exist. A template that needs the data then waits.
    std::optional<schema::JsonValue> value{};
    // The next fetch gets this index as `after`.
    std::uint64_t index{};
    // A source without blocking queries sets the delay before the next fetch here. Duration::max()
    // means that the value is never fetched again.
    std::optional<Duration> again_after{};
};

struct SetupFailure {
    std::string reason;
    bool recoverable{};  // another attempt may succeed
};

// A work that has subscribed to a lookup without a value changes nothing, and only `has_previous`
// of its outcome counts.
struct WorkDone {
    std::optional<SetupFailure> failure{};
    bool has_previous{};  // an earlier start has left the secrets, or the template's text
    bool has_changed{};   // the text, or a file that the template reads, is not the one from before
    bool reads_files{};
    std::string file_stamps{};  // of poll_files; it changes whenever one of the files changes
};

// ---- effects

// Completed by Watch::fetched(). If `after` is 0, the source answers at once. Otherwise it may wait
// until its index exceeds `after`.
struct Fetch {
    FetchId id{};
    std::string key;
    std::uint64_t after{};
    std::shared_ptr<const void> source;
};
struct CancelFetch {
    FetchId id{};
};
// Completed by Watch::work_done(). A task has one work at a time.
struct Work {
    enum class Kind : std::uint8_t {
        read_secrets,    // puts the values of the `secret` blocks into the task's environment
        reuse_secrets,   // does so with the values of the previous start
        forget_secrets,  // drops the values of the previous start
        hide_secrets,    // makes every rendering fail that reads a variable with a secret
        keep_file,       // adopts the existing file, if there is one
        render_first,    // renders and writes
        reuse_text,      // writes the text of the previous start
        recover,         // renders, and compares with the existing file; writes nothing
        poll_files,      // looks at the files that the template has read
        render_again,    // renders, and writes if the text has changed
    };
    Holder holder;
    Kind kind{};
};
// The first rendering has ended. Without a failure the task may start.
struct Rendered {
    TaskId task{};
    std::optional<SetupFailure> failure{};
};
// Nothing more happens for the task.
struct Released {
    TaskId task{};
};
// A task event about what a start waits for.
struct Missing {
    TaskId task{};
    std::string text;
};
// TaskFilesChanged is an input of the node's engine.
using Effect = std::variant<Fetch, CancelFetch, Work, Rendered, Released, Missing,
                            client::TaskFilesChanged, Report>;
using Effects = std::vector<Effect>;

}  // namespace drover::templates
