// Only a call of a function counts, and not its name in another place.
#include "engine/schema/objects/template_calls.hpp"

#include <gtest/gtest.h>

#include "engine/schema/job.pb.h"

namespace drover::schema {
namespace {

bool reads_consul(const char* text) {
    Template block;
    block.set_embedded_tmpl(text);
    return calls_consul(block);
}

TEST(TemplateCalls, a_word_is_no_call) {
    for (const char* text :
         {"donkey and key node", R"({{ env "node.unique.name" }})", "{{/* key */}}",
          "{{ .key }} {{ $node := 1 }}", "{{ `}} {{ key` }}", "{{ keyless }}", "{{"})
        EXPECT_FALSE(reads_consul(text)) << text;
}

TEST(TemplateCalls, a_call_is_found_anywhere_in_an_action) {
    for (const char* text : {R"({{key "a"}})", R"({{- range service "web" }}{{ end }})",
                             R"({{ "}}" | printf "%s" | key }})", "a {{ if (nodes) }}{{ end }}"})
        EXPECT_TRUE(reads_consul(text)) << text;
}

}  // namespace
}  // namespace drover::schema
