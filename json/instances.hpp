// nlohmann's JSON library, with its largest functions declared as compiled elsewhere: in
// instances.cpp. The precompiled headers include this file; sources include <nlohmann/json.hpp>.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are keywords and types
#define LOCKSTEP_JSON_PARSER(keywords, Json, Iterator)                                            \
  keywords void                                                                                   \
  nlohmann::detail::parser<Json, nlohmann::detail::iterator_input_adapter<Iterator>>::parse(bool, \
                                                                                            Json&)

#define LOCKSTEP_JSON_INSTANCES(keywords, Json)                                         \
  LOCKSTEP_JSON_PARSER(keywords, Json, const char*);                                    \
  LOCKSTEP_JSON_PARSER(keywords, Json, std::string::const_iterator);                    \
  keywords class nlohmann::detail::serializer<Json>;                                    \
  keywords Json::basic_json(const Json&);                                               \
  keywords Json::basic_json(Json::initializer_list_t, bool, nlohmann::detail::value_t); \
  keywords void Json::json_value::destroy(nlohmann::detail::value_t)
// NOLINTEND(bugprone-macro-parentheses)

LOCKSTEP_JSON_INSTANCES(extern template, nlohmann::json);
LOCKSTEP_JSON_INSTANCES(extern template, nlohmann::ordered_json);
