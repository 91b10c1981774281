<abi-corpus version='2.1' soname='libtroupe.so.0.1'>
  <elf-variable-symbols>
    <elf-symbol name='constant_TROUPE_AMPLIFICATION_ANY' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_ASK_TIMEOUT_MAX_MS' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_BACKPLANE_GAP_DROPPED' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_BACKPLANE_GAP_OUTAGE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_BACKPLANE_GAP_REMOTE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_CALL_TIMEOUT_MS' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_CLIENT_ADDRESS_SIZE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_CONNECT_ADDRESS_SIZE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_ENDPOINT_FRAME_SIZE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_ENDPOINT_IDLE_MS' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_ENDPOINT_NEVER_IDLE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_ERROR_CODE_USER' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_EVENT_TEXT_SIZE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_FRAME_FOREVER' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_FRAME_SIZE_DEFAULT' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_HISTORY_MISSED_UNKNOWN' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_HUB_EPOCH_SIZE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_HUB_TIMER_KEY' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_HUB_TOKEN_SIZE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_IDLE_FOREVER' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_KEEPALIVE_NEVER' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_KEY_SIZE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_KIND_ARRAY' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_KIND_BOOL' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_KIND_BYTES' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_KIND_EXT' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_KIND_INTEGER' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_KIND_MAP' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_KIND_NIL' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_KIND_REAL' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_KIND_TEXT' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_MEMBER_ADDRESS_SIZE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_MEMBER_EVENTS_ALL' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_MEMBER_NAME_SIZE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_MEMBER_ROLE_SIZE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_METHOD_IDEMPOTENT' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_METHOD_ONEWAY' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_METHOD_STREAM' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_NODE_ADDRESS_SIZE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_PLACE_DEFAULT' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_PLACE_NOWHERE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_PLACE_SAME' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_PROBLEM_SIZE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_REF_TEXT_SIZE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_RESULT_ROOM' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_SESSION_ENDS' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_STATE_NEW' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_TLS_FINGERPRINT_SIZE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_TLS_NAME_SIZE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_TLS_PATH_SIZE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_TLS_PROTOCOLS_SIZE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_TLS_SUBJECT_SIZE' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_TYPE_BYTES' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_TYPE_EVENT' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_TYPE_PUBLISHED' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_TYPE_PUBSUB_ACK' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='constant_TROUPE_TYPE_TEXT' size='4' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_actor_node_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_ask_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_audience_close_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_audience_get_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_audience_join_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_audience_leave_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_audience_open_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_audience_send_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_audience_send_latest_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_backplane_destroy_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_backplane_get_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_become_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_body_create_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_body_create_object_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_body_ref_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_body_unref_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_call_defer_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_call_due_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_call_end_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_call_fail_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_call_header_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_call_key_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_call_left_ms_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_call_method_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_call_methods_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_call_principal_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_call_raise_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_call_reply_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_call_set_header_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_children_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_children_len_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_cluster_down_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_cluster_event_type_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_cluster_join_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_cluster_leader_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_cluster_leave_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_cluster_member_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_cluster_members_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_cluster_oldest_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_cluster_self_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_cluster_subscribe_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_config_check_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_config_create_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_config_destroy_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_config_errors_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_config_get_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_config_load_environment_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_config_load_file_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_config_load_text_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_config_node_options_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_config_option_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_config_serve_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_config_set_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_config_variable_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_config_warnings_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_connect_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_connector_drain_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_connector_get_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_connector_state_name_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_contract_compare_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_contract_describe_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_contract_destroy_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_contract_load_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_description_hash_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_dispatcher_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_drop_text_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_endpoint_open_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_err_name_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_err_text_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_events_subscribe_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_exchange_answer_header_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_exchange_header_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_exchange_set_answer_header_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_exchange_set_attempts_max_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_exchange_set_header_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_forward_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_guest_header_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_handler_get_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_history_append_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_history_read_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_history_stats_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_history_subscribe_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hold_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_http_cookie_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_http_header_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_http_path_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_http_query_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_admit_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_answer_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_broadcast_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_broadcast_confirmed_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_client_ask_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_client_begin_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_client_call_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_client_close_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_client_dispose_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_client_get_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_client_next_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_client_open_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_connection_id_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_defer_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_event_free_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_fail_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_find_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_get_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_is_member_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_join_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_leave_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_listen_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_notify_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_of_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_open_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_post_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_presence_event_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_presence_get_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_presence_list_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_presence_unwatch_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_presence_watch_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_probe_call_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_probe_close_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_probe_next_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_probe_open_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_probe_ref_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_probe_send_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_receipt_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_refresh_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_reject_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_reply_fini_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_resume_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_session_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_hub_state_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_inbox_ask_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_inbox_close_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_inbox_fd_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_inbox_open_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_inbox_receive_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_inbox_ref_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_inbox_tell_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_is_inside_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_key_generate_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_kill_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_layout_check_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_layout_copy_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_layout_free_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_layout_pack_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_layout_pack_json_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_layout_print_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_layout_unpack_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_layout_unpack_copy_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_layout_unpack_json_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_layout_weigh_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_letter_free_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_letter_message_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_listen_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_listener_count_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_listener_drain_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_listener_get_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_listener_renew_tls_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_log_format_json_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_log_format_text_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_log_level_name_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_log_level_parse_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_log_room_name_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_log_room_parse_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_lookup_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_lookup_at_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_member_event_name_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_member_has_role_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_member_state_name_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_memory_free_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_memory_take_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_message_topic_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_node_address_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_node_cluster_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_node_connect_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_node_create_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_node_destroy_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_node_is_up_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_node_leave_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_node_listen_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_node_lookup_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_node_spawn_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_node_start_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_node_state_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_node_state_name_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_node_stats_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_node_stop_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_node_uid_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_node_wait_up_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_now_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_offload_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_outcome_name_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_parent_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_path_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_poison_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_port_close_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_port_kill_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_port_open_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_port_poison_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_port_tell_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_protocol_add_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_protocol_body_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_protocol_build_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_protocol_create_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_protocol_destroy_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_protocol_dispatch_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_protocol_get_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_protocol_problem_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_protocol_refuse_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_protocol_send_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_protocol_send_json_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_protocol_use_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_protocol_use_log_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_protocol_use_metrics_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_protocol_use_rate_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_protocol_use_states_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_proxy_ask_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_proxy_begin_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_proxy_call_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_proxy_close_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_proxy_open_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_proxy_send_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_proxy_stats_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_proxy_wait_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_publish_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_publish_confirmed_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_publish_name_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_publish_shared_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_publish_to_groups_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_pubsub_stats_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_put_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_receive_timeout_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_redis_create_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_ref_format_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_ref_parse_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_release_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_remove_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_reply_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_result_free_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_result_header_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_router_add_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_router_remove_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_router_spawn_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_self_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_send_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_send_all_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_sender_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_serve_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_service_describe_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_service_dump_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_service_stats_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_services_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_session_attribute_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_session_close_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_session_confirm_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_session_end_name_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_session_get_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_session_get_tls_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_session_send_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_session_send_latest_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_session_send_parts_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_session_send_shared_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_session_shut_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_sessions_visit_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_slot_cancel_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_slot_is_done_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_slot_next_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_slot_take_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_slot_then_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_slots_wait_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_spawn_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_stash_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_stop_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_subscribe_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_subscribe_pattern_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_tell_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_tell_object_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_tell_selection_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_tell_shared_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_timer_cancel_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_timer_cancel_all_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_timer_every_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_timer_is_active_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_timer_once_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_topic_close_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_topic_count_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_topic_name_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_topic_open_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_topics_visit_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_type_find_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_type_name_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_type_register_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_unbecome_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_unsent_name_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_unstash_all_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_unsubscribe_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_unsubscribe_pattern_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_unwatch_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_version_number_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_version_text_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_watch_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_websocket_accept_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_websocket_close_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_websocket_get_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_websocket_refuse_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_websocket_request_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='troupe_websocket_send_TROUPE_0_1' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_actor_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_attribute_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_audience_info_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_audience_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_audience_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_backplane_drop_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_backplane_event_kind_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_backplane_event_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_backplane_host_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_backplane_info_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_backplane_policy_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_backplane_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_begin_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_behavior_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_body_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_bytes_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_call_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_call_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_change_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_change_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_check_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_close_code_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_codec_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_config_option_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_config_source_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_config_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_confirm_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_connect_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_connector_info_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_connector_state_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_contract_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_datagram_drops_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_decode_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_deflate_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_directive_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_done_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_drop_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_due_event_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_due_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_due_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_encode_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_end_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_endpoint_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_err_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_error_count_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_event_kind_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_event_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_exchange_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_failure_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_field_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_flow_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_form_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_frame_cut_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_frame_cut_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_frame_head_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_frames_sent_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_framing_kind_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_framing_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_free_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_gateway_news_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_greet_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_guest_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_handle_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_handler_info_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_handler_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hash_key_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_header_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_heartbeat_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_history_event_kind_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_history_event_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_history_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_history_position_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_history_retention_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_history_stats_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_http_file_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_http_request_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_action_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_action_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_ask_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_broadcast_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_call_kind_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_call_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_client_info_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_client_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_client_state_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_client_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_data_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_error_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_event_kind_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_event_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_filter_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_group_rule_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_handler_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_heard_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_hooks_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_info_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_limits_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_member_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_name_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_phase_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_position_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_presence_event_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_presence_info_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_presence_kind_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_probe_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_receipt_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_reply_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_reply_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_request_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_result_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_session_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_target_kind_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_target_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_hub_ticket_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_inbox_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_inbox_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_incoming_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_instances_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_interceptor_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_key_kind_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_key_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_layout_choice_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_layout_enum_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_layout_field_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_layout_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_layout_type_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_letter_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_link_change_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_listener_info_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_listener_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_log_field_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_log_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_log_level_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_log_record_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_log_room_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_member_event_kind_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_member_event_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_member_state_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_member_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_memory_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_message_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_method_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_method_stats_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_method_stats_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_method_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_middleware_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_node_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_node_state_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_node_state_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_node_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_outcome_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_overflow_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_part_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_permit_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_policy_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_port_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_problem_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_protocol_info_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_protocol_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_protocol_session_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_protocol_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_proxy_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_proxy_stats_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_proxy_stats_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_proxy_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_published_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_pubsub_ack_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_pubsub_answer_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_pubsub_stats_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_receive_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_redis_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_ref_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_refuse_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_reply_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_reply_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_request_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_result_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_result_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_route_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_router_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_routing_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_send_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_servant_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_serve_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_service_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_service_info_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_service_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_session_end_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_session_info_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_session_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_session_visit_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_signal_kind_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_signal_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_slot_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_slot_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_slow_client_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_slow_node_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_slow_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_spawn_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_split_policy_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_spread_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_stats_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_string_list_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_subscribe_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_supervision_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_text_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_tls_client_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_tls_identity_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_tls_info_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_tls_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_tls_peer_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_tls_verify_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_tls_verify_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_tls_version_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_topic_info_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_topic_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_topic_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_topic_visit_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_traffic_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_transport_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_type_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_type_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_unsent_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_usher_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_value_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_verdict_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_websocket_info_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_websocket_options_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_websocket_route_t' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_weigh_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
    <elf-symbol name='type_troupe_work_fn' size='8' type='object-type' binding='global-binding' visibility='default-visibility' is-defined='yes'/>
  </elf-variable-symbols>
  <abi-instr address-size='64' path='&lt;stdin&gt;' language='LANG_C11'>
    <type-decl name='bool' size-in-bits='8' id='type-id-1'/>
    <type-decl name='char' size-in-bits='8' id='type-id-2'/>
    <array-type-def dimensions='1' type-id='type-id-2' size-in-bits='896' id='type-id-3'>
      <subrange length='112' type-id='type-id-4' id='type-id-5'/>
    </array-type-def>
    <array-type-def dimensions='1' type-id='type-id-2' size-in-bits='1280' id='type-id-6'>
      <subrange length='160' type-id='type-id-4' id='type-id-7'/>
    </array-type-def>
    <array-type-def dimensions='1' type-id='type-id-2' size-in-bits='128' id='type-id-8'>
      <subrange length='16' type-id='type-id-4' id='type-id-9'/>
    </array-type-def>
    <array-type-def dimensions='2' type-id='type-id-2' size-in-bits='8192' id='type-id-10'>
      <subrange length='16' type-id='type-id-4' id='type-id-9'/>
      <subrange length='64' type-id='type-id-4' id='type-id-11'/>
    </array-type-def>
    <array-type-def dimensions='1' type-id='type-id-2' size-in-bits='2048' id='type-id-12'>
      <subrange length='256' type-id='type-id-4' id='type-id-13'/>
    </array-type-def>
    <array-type-def dimensions='1' type-id='type-id-2' size-in-bits='2240' id='type-id-14'>
      <subrange length='280' type-id='type-id-4' id='type-id-15'/>
    </array-type-def>
    <array-type-def dimensions='1' type-id='type-id-2' size-in-bits='4096' id='type-id-16'>
      <subrange length='512' type-id='type-id-4' id='type-id-17'/>
    </array-type-def>
    <array-type-def dimensions='1' type-id='type-id-2' size-in-bits='512' id='type-id-18'>
      <subrange length='64' type-id='type-id-4' id='type-id-11'/>
    </array-type-def>
    <array-type-def dimensions='1' type-id='type-id-2' size-in-bits='520' id='type-id-19'>
      <subrange length='65' type-id='type-id-4' id='type-id-20'/>
    </array-type-def>
    <array-type-def dimensions='1' type-id='type-id-21' size-in-bits='320' id='type-id-22'>
      <subrange length='5' type-id='type-id-4' id='type-id-23'/>
    </array-type-def>
    <enum-decl name='enum_TROUPE_AMPLIFICATION_ANY' id='type-id-24'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_AMPLIFICATION_ANY' value='4294967295'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_ASK_TIMEOUT_MAX_MS' id='type-id-26'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_ASK_TIMEOUT_MAX_MS' value='86400000'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_BACKPLANE_GAP_DROPPED' id='type-id-27'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_BACKPLANE_GAP_DROPPED' value='2'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_BACKPLANE_GAP_OUTAGE' id='type-id-28'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_BACKPLANE_GAP_OUTAGE' value='1'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_BACKPLANE_GAP_REMOTE' id='type-id-29'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_BACKPLANE_GAP_REMOTE' value='4'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_CALL_TIMEOUT_MS' id='type-id-30'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_CALL_TIMEOUT_MS' value='10000'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_CLIENT_ADDRESS_SIZE' id='type-id-31'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_CLIENT_ADDRESS_SIZE' value='112'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_CONNECT_ADDRESS_SIZE' id='type-id-32'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_CONNECT_ADDRESS_SIZE' value='280'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_ENDPOINT_FRAME_SIZE' id='type-id-33'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_ENDPOINT_FRAME_SIZE' value='16777216'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_ENDPOINT_IDLE_MS' id='type-id-34'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_ENDPOINT_IDLE_MS' value='600000'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_ENDPOINT_NEVER_IDLE' id='type-id-35'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_ENDPOINT_NEVER_IDLE' value='4294967295'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_ERROR_CODE_USER' id='type-id-36'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_ERROR_CODE_USER' value='256'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_EVENT_TEXT_SIZE' id='type-id-37'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_EVENT_TEXT_SIZE' value='256'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_FRAME_FOREVER' id='type-id-38'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_FRAME_FOREVER' value='4294967295'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_FRAME_SIZE_DEFAULT' id='type-id-39'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_FRAME_SIZE_DEFAULT' value='1048576'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_HISTORY_MISSED_UNKNOWN' id='type-id-40'>
      <underlying-type type-id='type-id-41'/>
      <enumerator name='value_TROUPE_HISTORY_MISSED_UNKNOWN' value='-1'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_HUB_EPOCH_SIZE' id='type-id-42'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_HUB_EPOCH_SIZE' value='64'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_HUB_TIMER_KEY' id='type-id-43'>
      <underlying-type type-id='type-id-41'/>
      <enumerator name='value_TROUPE_HUB_TIMER_KEY' value='-16'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_HUB_TOKEN_SIZE' id='type-id-44'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_HUB_TOKEN_SIZE' value='8192'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_IDLE_FOREVER' id='type-id-45'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_IDLE_FOREVER' value='4294967295'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_KEEPALIVE_NEVER' id='type-id-46'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_KEEPALIVE_NEVER' value='4294967295'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_KEY_SIZE' id='type-id-47'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_KEY_SIZE' value='41'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_KIND_ARRAY' id='type-id-48'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_KIND_ARRAY' value='64'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_KIND_BOOL' id='type-id-49'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_KIND_BOOL' value='2'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_KIND_BYTES' id='type-id-50'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_KIND_BYTES' value='32'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_KIND_EXT' id='type-id-51'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_KIND_EXT' value='256'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_KIND_INTEGER' id='type-id-52'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_KIND_INTEGER' value='4'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_KIND_MAP' id='type-id-53'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_KIND_MAP' value='128'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_KIND_NIL' id='type-id-54'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_KIND_NIL' value='1'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_KIND_REAL' id='type-id-55'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_KIND_REAL' value='8'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_KIND_TEXT' id='type-id-56'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_KIND_TEXT' value='16'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_MEMBER_ADDRESS_SIZE' id='type-id-57'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_MEMBER_ADDRESS_SIZE' value='256'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_MEMBER_EVENTS_ALL' id='type-id-58'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_MEMBER_EVENTS_ALL' value='4294967295'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_MEMBER_NAME_SIZE' id='type-id-59'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_MEMBER_NAME_SIZE' value='64'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_MEMBER_ROLE_SIZE' id='type-id-60'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_MEMBER_ROLE_SIZE' value='64'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_METHOD_IDEMPOTENT' id='type-id-61'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_METHOD_IDEMPOTENT' value='2'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_METHOD_ONEWAY' id='type-id-62'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_METHOD_ONEWAY' value='1'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_METHOD_STREAM' id='type-id-63'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_METHOD_STREAM' value='4'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_NODE_ADDRESS_SIZE' id='type-id-64'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_NODE_ADDRESS_SIZE' value='272'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_PLACE_DEFAULT' id='type-id-65'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_PLACE_DEFAULT' value='0'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_PLACE_NOWHERE' id='type-id-66'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_PLACE_NOWHERE' value='4294967295'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_PLACE_SAME' id='type-id-67'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_PLACE_SAME' value='1'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_PROBLEM_SIZE' id='type-id-68'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_PROBLEM_SIZE' value='256'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_REF_TEXT_SIZE' id='type-id-69'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_REF_TEXT_SIZE' value='36'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_RESULT_ROOM' id='type-id-70'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_RESULT_ROOM' value='512'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_SESSION_ENDS' id='type-id-71'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_SESSION_ENDS' value='16'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_STATE_NEW' id='type-id-72'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_STATE_NEW' value='1'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_TLS_FINGERPRINT_SIZE' id='type-id-73'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_TLS_FINGERPRINT_SIZE' value='65'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_TLS_NAME_SIZE' id='type-id-74'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_TLS_NAME_SIZE' value='256'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_TLS_PATH_SIZE' id='type-id-75'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_TLS_PATH_SIZE' value='512'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_TLS_PROTOCOLS_SIZE' id='type-id-76'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_TLS_PROTOCOLS_SIZE' value='256'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_TLS_SUBJECT_SIZE' id='type-id-77'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_TLS_SUBJECT_SIZE' value='256'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_TYPE_BYTES' id='type-id-78'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_TYPE_BYTES' value='1'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_TYPE_EVENT' id='type-id-79'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_TYPE_EVENT' value='3'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_TYPE_PUBLISHED' id='type-id-80'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_TYPE_PUBLISHED' value='5'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_TYPE_PUBSUB_ACK' id='type-id-81'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_TYPE_PUBSUB_ACK' value='4'/>
    </enum-decl>
    <enum-decl name='enum_TROUPE_TYPE_TEXT' id='type-id-82'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='value_TROUPE_TYPE_TEXT' value='2'/>
    </enum-decl>
    <enum-decl name='troupe_backplane_drop' id='type-id-83'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_BACKPLANE_DROP_CAPACITY' value='0'/>
      <enumerator name='TROUPE_BACKPLANE_DROP_OVERSIZE' value='1'/>
      <enumerator name='TROUPE_BACKPLANE_DROP_MALFORMED' value='2'/>
      <enumerator name='TROUPE_BACKPLANE_DROP_OVERLOAD' value='3'/>
      <enumerator name='TROUPE_BACKPLANE_DROP_STOPPED' value='4'/>
      <enumerator name='TROUPE_BACKPLANE_DROP_LEN' value='5'/>
    </enum-decl>
    <enum-decl name='troupe_backplane_event_kind' id='type-id-84'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_BACKPLANE_CONNECTED' value='1'/>
      <enumerator name='TROUPE_BACKPLANE_DISCONNECTED' value='2'/>
      <enumerator name='TROUPE_BACKPLANE_GAP' value='3'/>
    </enum-decl>
    <enum-decl name='troupe_change' id='type-id-85'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_CHANGE_NONE' value='0'/>
      <enumerator name='TROUPE_CHANGE_COMPATIBLE' value='1'/>
      <enumerator name='TROUPE_CHANGE_BREAKING' value='2'/>
    </enum-decl>
    <enum-decl name='troupe_close_code' id='type-id-86'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_CLOSE_NORMAL' value='1000'/>
      <enumerator name='TROUPE_CLOSE_GOING_AWAY' value='1001'/>
      <enumerator name='TROUPE_CLOSE_PROTOCOL' value='1002'/>
      <enumerator name='TROUPE_CLOSE_UNSUPPORTED' value='1003'/>
      <enumerator name='TROUPE_CLOSE_NO_CODE' value='1005'/>
      <enumerator name='TROUPE_CLOSE_BAD_DATA' value='1007'/>
      <enumerator name='TROUPE_CLOSE_POLICY' value='1008'/>
      <enumerator name='TROUPE_CLOSE_TOO_BIG' value='1009'/>
      <enumerator name='TROUPE_CLOSE_FAILED' value='1011'/>
      <enumerator name='TROUPE_CLOSE_TRY_LATER' value='1013'/>
    </enum-decl>
    <enum-decl name='troupe_codec' id='type-id-87'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_CODEC_RAW' value='0'/>
      <enumerator name='TROUPE_CODEC_JSON' value='1'/>
      <enumerator name='TROUPE_CODEC_MSGPACK' value='2'/>
    </enum-decl>
    <enum-decl name='troupe_config_source' id='type-id-88'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_CONFIG_DEFAULT' value='0'/>
      <enumerator name='TROUPE_CONFIG_FILE' value='1'/>
      <enumerator name='TROUPE_CONFIG_ENVIRONMENT' value='2'/>
      <enumerator name='TROUPE_CONFIG_FLAG' value='3'/>
    </enum-decl>
    <enum-decl name='troupe_connector_state' id='type-id-89'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_CONNECTOR_RESOLVING' value='0'/>
      <enumerator name='TROUPE_CONNECTOR_CONNECTING' value='1'/>
      <enumerator name='TROUPE_CONNECTOR_GREETING' value='2'/>
      <enumerator name='TROUPE_CONNECTOR_CONNECTED' value='3'/>
      <enumerator name='TROUPE_CONNECTOR_WAITING' value='4'/>
    </enum-decl>
    <enum-decl name='troupe_directive' id='type-id-90'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_RESUME' value='1'/>
      <enumerator name='TROUPE_RESTART' value='2'/>
      <enumerator name='TROUPE_STOP' value='3'/>
      <enumerator name='TROUPE_ESCALATE' value='4'/>
    </enum-decl>
    <enum-decl name='troupe_drop' id='type-id-91'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_DROP_NO_ACTOR' value='0'/>
      <enumerator name='TROUPE_DROP_STALE' value='1'/>
      <enumerator name='TROUPE_DROP_UNKNOWN_NODE' value='2'/>
      <enumerator name='TROUPE_DROP_MAILBOX_FULL' value='3'/>
      <enumerator name='TROUPE_DROP_OVERSIZE' value='4'/>
      <enumerator name='TROUPE_DROP_UNKNOWN_TYPE' value='5'/>
      <enumerator name='TROUPE_DROP_BAD_BODY' value='6'/>
      <enumerator name='TROUPE_DROP_LINK_QUEUE_FULL' value='7'/>
      <enumerator name='TROUPE_DROP_NODE_UNREACHABLE' value='8'/>
      <enumerator name='TROUPE_DROP_LINK_LOST' value='9'/>
      <enumerator name='TROUPE_DROP_STOPPED' value='10'/>
      <enumerator name='TROUPE_DROP_NO_SUBSCRIBER' value='11'/>
      <enumerator name='TROUPE_DROP_SLOW_SUBSCRIBER' value='12'/>
      <enumerator name='TROUPE_DROP_OVERLOAD' value='13'/>
      <enumerator name='TROUPE_DROP_LATE_REPLY' value='14'/>
      <enumerator name='TROUPE_DROP_TIMER_CANCELLED' value='15'/>
      <enumerator name='TROUPE_DROP_NO_MATCH' value='16'/>
      <enumerator name='TROUPE_DROP_INIT_FAILED' value='17'/>
      <enumerator name='TROUPE_DROP_NO_MEMORY' value='18'/>
      <enumerator name='TROUPE_DROP_PROTOCOL' value='19'/>
      <enumerator name='TROUPE_DROP_LEN' value='20'/>
    </enum-decl>
    <enum-decl name='troupe_due_event' id='type-id-92'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_DUE_ENDED' value='1'/>
      <enumerator name='TROUPE_DUE_ROOM' value='2'/>
    </enum-decl>
    <enum-decl name='troupe_err' id='type-id-93'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_OK' value='0'/>
      <enumerator name='TROUPE_EINVAL' value='1'/>
      <enumerator name='TROUPE_ENOENT' value='2'/>
      <enumerator name='TROUPE_EEXIST' value='3'/>
      <enumerator name='TROUPE_EFULL' value='4'/>
      <enumerator name='TROUPE_EOVERLOAD' value='5'/>
      <enumerator name='TROUPE_ETOOBIG' value='6'/>
      <enumerator name='TROUPE_ETIMEOUT' value='7'/>
      <enumerator name='TROUPE_ENOACTOR' value='8'/>
      <enumerator name='TROUPE_ENODE' value='9'/>
      <enumerator name='TROUPE_EUNREACHABLE' value='10'/>
      <enumerator name='TROUPE_EREFUSED' value='11'/>
      <enumerator name='TROUPE_ETYPE' value='12'/>
      <enumerator name='TROUPE_EBODY' value='13'/>
      <enumerator name='TROUPE_ESTOPPED' value='14'/>
      <enumerator name='TROUPE_ETHREAD' value='15'/>
      <enumerator name='TROUPE_EBUSY' value='16'/>
      <enumerator name='TROUPE_ECANCELED' value='17'/>
      <enumerator name='TROUPE_EPROTOCOL' value='18'/>
      <enumerator name='TROUPE_EVERSION' value='19'/>
      <enumerator name='TROUPE_ECLUSTER' value='20'/>
      <enumerator name='TROUPE_EAUTH' value='21'/>
      <enumerator name='TROUPE_ENOSUBSCRIBER' value='22'/>
      <enumerator name='TROUPE_ECONFIG' value='23'/>
      <enumerator name='TROUPE_EAGAIN' value='24'/>
      <enumerator name='TROUPE_EFAILED' value='25'/>
      <enumerator name='TROUPE_EADDRINUSE' value='26'/>
      <enumerator name='TROUPE_ENOTREADY' value='27'/>
      <enumerator name='TROUPE_EPERM' value='28'/>
      <enumerator name='TROUPE_ERAISED' value='29'/>
      <enumerator name='TROUPE_EMETHOD' value='30'/>
      <enumerator name='TROUPE_EEND' value='31'/>
      <enumerator name='TROUPE_ENOMEM' value='100'/>
      <enumerator name='TROUPE_ESYSTEM' value='101'/>
      <enumerator name='TROUPE_EINTERNAL' value='102'/>
    </enum-decl>
    <enum-decl name='troupe_event_kind' id='type-id-94'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_EVENT_DEAD_LETTER' value='1'/>
      <enumerator name='TROUPE_EVENT_SLOW_RECEIVE' value='2'/>
      <enumerator name='TROUPE_EVENT_OVERLOAD' value='4'/>
      <enumerator name='TROUPE_EVENT_MAILBOX_FULL' value='8'/>
      <enumerator name='TROUPE_EVENT_FAILURE' value='16'/>
      <enumerator name='TROUPE_EVENT_LINK' value='32'/>
      <enumerator name='TROUPE_EVENT_GATEWAY' value='64'/>
    </enum-decl>
    <enum-decl name='troupe_form' id='type-id-95'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_FORM_PLAIN' value='1'/>
      <enumerator name='TROUPE_FORM_OPTIONAL' value='2'/>
      <enumerator name='TROUPE_FORM_LIST' value='3'/>
      <enumerator name='TROUPE_FORM_MAP' value='4'/>
    </enum-decl>
    <enum-decl name='troupe_framing_kind' id='type-id-96'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_FRAMING_NONE' value='0'/>
      <enumerator name='TROUPE_FRAMING_LENGTH' value='1'/>
      <enumerator name='TROUPE_FRAMING_VARINT' value='2'/>
      <enumerator name='TROUPE_FRAMING_DELIMITER' value='3'/>
      <enumerator name='TROUPE_FRAMING_LINE' value='4'/>
      <enumerator name='TROUPE_FRAMING_FIXED' value='5'/>
      <enumerator name='TROUPE_FRAMING_CUSTOM' value='6'/>
      <enumerator name='TROUPE_FRAMING_WEBSOCKET_TEXT' value='7'/>
      <enumerator name='TROUPE_FRAMING_WEBSOCKET_BINARY' value='8'/>
    </enum-decl>
    <enum-decl name='troupe_gateway_news' id='type-id-97'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_NEWS_OPENED' value='1'/>
      <enumerator name='TROUPE_NEWS_DRAINING' value='2'/>
      <enumerator name='TROUPE_NEWS_CLOSED' value='3'/>
      <enumerator name='TROUPE_NEWS_FULL' value='4'/>
      <enumerator name='TROUPE_NEWS_ADDRESS_FULL' value='5'/>
      <enumerator name='TROUPE_NEWS_OVERLOAD' value='6'/>
      <enumerator name='TROUPE_NEWS_HANDSHAKES' value='7'/>
      <enumerator name='TROUPE_NEWS_SLOW' value='8'/>
      <enumerator name='TROUPE_NEWS_HANDSHAKE_FAILED' value='9'/>
      <enumerator name='TROUPE_NEWS_CONNECT_FAILED' value='10'/>
      <enumerator name='TROUPE_NEWS_GAVE_UP' value='11'/>
      <enumerator name='TROUPE_NEWS_OVER' value='256'/>
    </enum-decl>
    <enum-decl name='troupe_history_event_kind' id='type-id-98'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_HISTORY_ENTRY' value='1'/>
      <enumerator name='TROUPE_HISTORY_GAP' value='2'/>
      <enumerator name='TROUPE_HISTORY_CAUGHT_UP' value='3'/>
    </enum-decl>
    <enum-decl name='troupe_hub_call_kind' id='type-id-99'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_HUB_CALL_REQUEST' value='0'/>
      <enumerator name='TROUPE_HUB_CALL_AUTHENTICATE' value='1'/>
      <enumerator name='TROUPE_HUB_CALL_LOGOUT' value='2'/>
      <enumerator name='TROUPE_HUB_CALL_JOIN' value='3'/>
      <enumerator name='TROUPE_HUB_CALL_LEAVE' value='4'/>
      <enumerator name='TROUPE_HUB_CALL_PRESENCE' value='5'/>
      <enumerator name='TROUPE_HUB_CALL_CONNECT' value='6'/>
      <enumerator name='TROUPE_HUB_CALL_DISCONNECT' value='7'/>
    </enum-decl>
    <enum-decl name='troupe_hub_client_state' id='type-id-100'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_HUB_CLIENT_IDLE' value='0'/>
      <enumerator name='TROUPE_HUB_CLIENT_CONNECTING' value='1'/>
      <enumerator name='TROUPE_HUB_CLIENT_CONNECTED' value='2'/>
      <enumerator name='TROUPE_HUB_CLIENT_RECONNECTING' value='3'/>
      <enumerator name='TROUPE_HUB_CLIENT_DISCONNECTED' value='4'/>
      <enumerator name='TROUPE_HUB_CLIENT_DISPOSED' value='5'/>
    </enum-decl>
    <enum-decl name='troupe_hub_error' id='type-id-101'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_HUB_INVALID_ACTION' value='0'/>
      <enumerator name='TROUPE_HUB_INVALID_REQUEST' value='1'/>
      <enumerator name='TROUPE_HUB_AUTHORIZATION_REQUIRED' value='2'/>
      <enumerator name='TROUPE_HUB_REQUEST_FAILED' value='3'/>
      <enumerator name='TROUPE_HUB_BUSY' value='4'/>
      <enumerator name='TROUPE_HUB_ERROR_LEN' value='5'/>
    </enum-decl>
    <enum-decl name='troupe_hub_event_kind' id='type-id-102'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_HUB_EVENT_BROADCAST' value='0'/>
      <enumerator name='TROUPE_HUB_EVENT_STATE' value='1'/>
      <enumerator name='TROUPE_HUB_EVENT_GAP' value='2'/>
      <enumerator name='TROUPE_HUB_EVENT_LEFT' value='3'/>
      <enumerator name='TROUPE_HUB_EVENT_OVERFLOW' value='4'/>
    </enum-decl>
    <enum-decl name='troupe_hub_phase' id='type-id-103'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_HUB_PHASE_WAIT' value='0'/>
      <enumerator name='TROUPE_HUB_PHASE_ANSWER' value='1'/>
    </enum-decl>
    <enum-decl name='troupe_hub_presence_kind' id='type-id-104'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_HUB_PRESENCE_JOIN' value='1'/>
      <enumerator name='TROUPE_HUB_PRESENCE_LEAVE' value='2'/>
      <enumerator name='TROUPE_HUB_PRESENCE_WATCHING' value='3'/>
      <enumerator name='TROUPE_HUB_PRESENCE_REFUSED' value='4'/>
    </enum-decl>
    <enum-decl name='troupe_hub_target_kind' id='type-id-105'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_HUB_ALL' value='0'/>
      <enumerator name='TROUPE_HUB_CONNECTION' value='1'/>
      <enumerator name='TROUPE_HUB_SESSION' value='2'/>
      <enumerator name='TROUPE_HUB_GROUP' value='3'/>
      <enumerator name='TROUPE_HUB_GROUPS' value='4'/>
    </enum-decl>
    <enum-decl name='troupe_instances' id='type-id-106'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_INSTANCE_SINGLE' value='0'/>
      <enumerator name='TROUPE_INSTANCE_CALL' value='1'/>
      <enumerator name='TROUPE_INSTANCE_CALLER' value='2'/>
      <enumerator name='TROUPE_INSTANCE_KEY' value='3'/>
    </enum-decl>
    <enum-decl name='troupe_key_kind' id='type-id-107'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_KEY_NUMBER' value='0'/>
      <enumerator name='TROUPE_KEY_NAME' value='1'/>
      <enumerator name='TROUPE_KEY_MEMBER' value='2'/>
      <enumerator name='TROUPE_KEY_MEMBER_NUMBER' value='3'/>
    </enum-decl>
    <enum-decl name='troupe_link_change' id='type-id-108'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_LINK_UP' value='1'/>
      <enumerator name='TROUPE_LINK_LOST' value='2'/>
      <enumerator name='TROUPE_LINK_ENDED' value='3'/>
      <enumerator name='TROUPE_LINK_REFUSED' value='4'/>
      <enumerator name='TROUPE_LINK_UNREACHABLE' value='5'/>
      <enumerator name='TROUPE_LINK_STALLED' value='6'/>
      <enumerator name='TROUPE_LINK_RESUMED' value='7'/>
    </enum-decl>
    <enum-decl name='troupe_log_level' id='type-id-109'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_LOG_TRACE' value='1'/>
      <enumerator name='TROUPE_LOG_DEBUG' value='2'/>
      <enumerator name='TROUPE_LOG_INFO' value='3'/>
      <enumerator name='TROUPE_LOG_WARN' value='4'/>
      <enumerator name='TROUPE_LOG_ERROR' value='5'/>
      <enumerator name='TROUPE_LOG_OFF' value='6'/>
    </enum-decl>
    <enum-decl name='troupe_log_room' id='type-id-110'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_LOG_BASE' value='0'/>
      <enumerator name='TROUPE_LOG_ACTOR' value='1'/>
      <enumerator name='TROUPE_LOG_LINK' value='2'/>
      <enumerator name='TROUPE_LOG_GATEWAY' value='3'/>
      <enumerator name='TROUPE_LOG_CLUSTER' value='4'/>
      <enumerator name='TROUPE_LOG_PUBSUB' value='5'/>
      <enumerator name='TROUPE_LOG_RELIABLE' value='6'/>
      <enumerator name='TROUPE_LOG_ENTITY' value='7'/>
      <enumerator name='TROUPE_LOG_RPC' value='8'/>
      <enumerator name='TROUPE_LOG_HUB' value='9'/>
      <enumerator name='TROUPE_LOG_NODE' value='10'/>
      <enumerator name='TROUPE_LOG_USER' value='11'/>
    </enum-decl>
    <enum-decl name='troupe_member_event_kind' id='type-id-111'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_MEMBER_EVENT_JOINED' value='1'/>
      <enumerator name='TROUPE_MEMBER_EVENT_WEAKLY_UP' value='2'/>
      <enumerator name='TROUPE_MEMBER_EVENT_UP' value='3'/>
      <enumerator name='TROUPE_MEMBER_EVENT_LEAVING' value='4'/>
      <enumerator name='TROUPE_MEMBER_EVENT_EXITED' value='5'/>
      <enumerator name='TROUPE_MEMBER_EVENT_DOWN' value='6'/>
      <enumerator name='TROUPE_MEMBER_EVENT_REMOVED' value='7'/>
      <enumerator name='TROUPE_MEMBER_EVENT_UNREACHABLE' value='8'/>
      <enumerator name='TROUPE_MEMBER_EVENT_REACHABLE' value='9'/>
      <enumerator name='TROUPE_MEMBER_EVENT_LEADER_CHANGED' value='10'/>
      <enumerator name='TROUPE_MEMBER_EVENT_OLDEST_CHANGED' value='11'/>
      <enumerator name='TROUPE_MEMBER_EVENT_SELF_REMOVED' value='12'/>
    </enum-decl>
    <enum-decl name='troupe_member_state' id='type-id-112'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_MEMBER_JOINING' value='1'/>
      <enumerator name='TROUPE_MEMBER_WEAKLY_UP' value='2'/>
      <enumerator name='TROUPE_MEMBER_UP' value='3'/>
      <enumerator name='TROUPE_MEMBER_LEAVING' value='4'/>
      <enumerator name='TROUPE_MEMBER_EXITING' value='5'/>
      <enumerator name='TROUPE_MEMBER_DOWN' value='6'/>
      <enumerator name='TROUPE_MEMBER_REMOVED' value='7'/>
    </enum-decl>
    <enum-decl name='troupe_node_state' id='type-id-113'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_NODE_CREATED' value='0'/>
      <enumerator name='TROUPE_NODE_JOINING' value='1'/>
      <enumerator name='TROUPE_NODE_UP' value='2'/>
      <enumerator name='TROUPE_NODE_LEAVING' value='3'/>
      <enumerator name='TROUPE_NODE_LEFT' value='4'/>
      <enumerator name='TROUPE_NODE_DOWN' value='5'/>
      <enumerator name='TROUPE_NODE_REFUSED' value='6'/>
      <enumerator name='TROUPE_NODE_STOPPING' value='7'/>
      <enumerator name='TROUPE_NODE_STOPPED' value='8'/>
    </enum-decl>
    <enum-decl name='troupe_outcome' id='type-id-114'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_OUTCOME_HANDLED' value='0'/>
      <enumerator name='TROUPE_OUTCOME_ANSWERED' value='1'/>
      <enumerator name='TROUPE_OUTCOME_STOPPED' value='2'/>
      <enumerator name='TROUPE_OUTCOME_UNKNOWN' value='3'/>
      <enumerator name='TROUPE_OUTCOME_MALFORMED' value='4'/>
      <enumerator name='TROUPE_OUTCOME_FORBIDDEN' value='5'/>
      <enumerator name='TROUPE_OUTCOME_LIMITED' value='6'/>
      <enumerator name='TROUPE_OUTCOME_FAILED' value='7'/>
      <enumerator name='TROUPE_OUTCOME_LEN' value='8'/>
    </enum-decl>
    <enum-decl name='troupe_overflow' id='type-id-115'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_OVERFLOW_DROP_NEWEST' value='0'/>
      <enumerator name='TROUPE_OVERFLOW_DROP_OLDEST' value='1'/>
    </enum-decl>
    <enum-decl name='troupe_policy' id='type-id-116'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_POLICY_DEFAULT' value='0'/>
      <enumerator name='TROUPE_POLICY_IGNORE' value='1'/>
      <enumerator name='TROUPE_POLICY_ANSWER' value='2'/>
      <enumerator name='TROUPE_POLICY_CLOSE' value='3'/>
      <enumerator name='TROUPE_POLICY_FAIL' value='4'/>
      <enumerator name='TROUPE_POLICY_CALL' value='5'/>
    </enum-decl>
    <enum-decl name='troupe_pubsub_answer' id='type-id-117'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_PUBSUB_SUBSCRIBED' value='1'/>
      <enumerator name='TROUPE_PUBSUB_UNSUBSCRIBED' value='2'/>
      <enumerator name='TROUPE_PUBSUB_PUT' value='3'/>
      <enumerator name='TROUPE_PUBSUB_REMOVED' value='4'/>
    </enum-decl>
    <enum-decl name='troupe_route' id='type-id-118'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_ROUTE_ROUND_ROBIN' value='1'/>
      <enumerator name='TROUPE_ROUTE_RANDOM' value='2'/>
      <enumerator name='TROUPE_ROUTE_BROADCAST' value='3'/>
      <enumerator name='TROUPE_ROUTE_CONSISTENT_HASH' value='4'/>
      <enumerator name='TROUPE_ROUTE_SMALLEST_MAILBOX' value='5'/>
    </enum-decl>
    <enum-decl name='troupe_routing' id='type-id-119'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_ROUTING_DEFAULT' value='0'/>
      <enumerator name='TROUPE_ROUTING_RANDOM' value='1'/>
      <enumerator name='TROUPE_ROUTING_ROUND_ROBIN' value='2'/>
      <enumerator name='TROUPE_ROUTING_HASH' value='3'/>
    </enum-decl>
    <enum-decl name='troupe_session_end' id='type-id-120'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_SESSION_OPEN' value='0'/>
      <enumerator name='TROUPE_SESSION_BY_ACTOR' value='1'/>
      <enumerator name='TROUPE_SESSION_BY_CLIENT' value='2'/>
      <enumerator name='TROUPE_SESSION_LOST' value='3'/>
      <enumerator name='TROUPE_SESSION_BAD_FRAME' value='4'/>
      <enumerator name='TROUPE_SESSION_FRAME_LARGE' value='5'/>
      <enumerator name='TROUPE_SESSION_OVERLOAD' value='6'/>
      <enumerator name='TROUPE_SESSION_IDLE' value='7'/>
      <enumerator name='TROUPE_SESSION_FRAME_SLOW' value='8'/>
      <enumerator name='TROUPE_SESSION_SLOW' value='9'/>
      <enumerator name='TROUPE_SESSION_DRAINED' value='10'/>
      <enumerator name='TROUPE_SESSION_UNANSWERED' value='11'/>
      <enumerator name='TROUPE_SESSION_REPLACED' value='12'/>
    </enum-decl>
    <enum-decl name='troupe_signal_kind' id='type-id-121'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_SIGNAL_TERMINATED' value='1'/>
      <enumerator name='TROUPE_SIGNAL_CHILD_ENDED' value='2'/>
      <enumerator name='TROUPE_SIGNAL_RECEIVE_TIMEOUT' value='3'/>
      <enumerator name='TROUPE_SIGNAL_HOLD_EXPIRED' value='4'/>
      <enumerator name='TROUPE_SIGNAL_CLIENT_ENDED' value='5'/>
      <enumerator name='TROUPE_SIGNAL_DRAINED' value='6'/>
    </enum-decl>
    <enum-decl name='troupe_slow' id='type-id-122'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_SLOW_MAILBOX' value='0'/>
      <enumerator name='TROUPE_SLOW_DROP_NEWEST' value='1'/>
      <enumerator name='TROUPE_SLOW_DROP_OLDEST' value='2'/>
      <enumerator name='TROUPE_SLOW_KEEP_LATEST' value='3'/>
    </enum-decl>
    <enum-decl name='troupe_slow_client' id='type-id-123'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_SLOW_CLIENT_REFUSE' value='0'/>
      <enumerator name='TROUPE_SLOW_CLIENT_CLOSE' value='1'/>
      <enumerator name='TROUPE_SLOW_CLIENT_DROP_OLDEST' value='2'/>
    </enum-decl>
    <enum-decl name='troupe_slow_node' id='type-id-124'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_SLOW_NODE_PARK' value='0'/>
      <enumerator name='TROUPE_SLOW_NODE_DROP' value='1'/>
    </enum-decl>
    <enum-decl name='troupe_split_policy' id='type-id-125'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_SPLIT_DEFAULT' value='0'/>
      <enumerator name='TROUPE_SPLIT_KEEP_MAJORITY' value='1'/>
      <enumerator name='TROUPE_SPLIT_STATIC_QUORUM' value='2'/>
      <enumerator name='TROUPE_SPLIT_KEEP_OLDEST' value='3'/>
      <enumerator name='TROUPE_SPLIT_DOWN_ALL' value='4'/>
    </enum-decl>
    <enum-decl name='troupe_spread' id='type-id-126'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_SPREAD_BY_KERNEL' value='0'/>
      <enumerator name='TROUPE_SPREAD_IN_TURN' value='1'/>
    </enum-decl>
    <enum-decl name='troupe_tls_verify' id='type-id-127'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_TLS_VERIFY_NONE' value='0'/>
      <enumerator name='TROUPE_TLS_VERIFY_OPTIONAL' value='1'/>
      <enumerator name='TROUPE_TLS_VERIFY_REQUIRED' value='2'/>
    </enum-decl>
    <enum-decl name='troupe_tls_version' id='type-id-128'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_TLS_1_2' value='0'/>
      <enumerator name='TROUPE_TLS_1_3' value='1'/>
    </enum-decl>
    <enum-decl name='troupe_transport' id='type-id-129'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_TRANSPORT_STREAM' value='0'/>
      <enumerator name='TROUPE_TRANSPORT_DATAGRAM' value='1'/>
    </enum-decl>
    <enum-decl name='troupe_unsent' id='type-id-130'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_UNSENT_OVERTAKEN' value='0'/>
      <enumerator name='TROUPE_UNSENT_REPLACED' value='1'/>
      <enumerator name='TROUPE_UNSENT_SLOW' value='2'/>
      <enumerator name='TROUPE_UNSENT_LOST' value='3'/>
      <enumerator name='TROUPE_UNSENT_LATE' value='4'/>
      <enumerator name='TROUPE_UNSENT_STOPPED' value='5'/>
      <enumerator name='TROUPE_UNSENT_LEN' value='6'/>
    </enum-decl>
    <enum-decl name='troupe_value' id='type-id-131'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_VALUE_BOOL' value='1'/>
      <enumerator name='TROUPE_VALUE_U8' value='2'/>
      <enumerator name='TROUPE_VALUE_U16' value='3'/>
      <enumerator name='TROUPE_VALUE_U32' value='4'/>
      <enumerator name='TROUPE_VALUE_U64' value='5'/>
      <enumerator name='TROUPE_VALUE_I8' value='6'/>
      <enumerator name='TROUPE_VALUE_I16' value='7'/>
      <enumerator name='TROUPE_VALUE_I32' value='8'/>
      <enumerator name='TROUPE_VALUE_I64' value='9'/>
      <enumerator name='TROUPE_VALUE_F32' value='10'/>
      <enumerator name='TROUPE_VALUE_F64' value='11'/>
      <enumerator name='TROUPE_VALUE_TEXT' value='12'/>
      <enumerator name='TROUPE_VALUE_BYTES' value='13'/>
      <enumerator name='TROUPE_VALUE_REF' value='14'/>
      <enumerator name='TROUPE_VALUE_ENUM' value='15'/>
      <enumerator name='TROUPE_VALUE_MESSAGE' value='16'/>
    </enum-decl>
    <enum-decl name='troupe_verdict' id='type-id-132'>
      <underlying-type type-id='type-id-25'/>
      <enumerator name='TROUPE_VERDICT_PASS' value='1'/>
      <enumerator name='TROUPE_VERDICT_STOP' value='2'/>
      <enumerator name='TROUPE_VERDICT_ANSWERED' value='3'/>
      <enumerator name='TROUPE_VERDICT_FORBIDDEN' value='4'/>
      <enumerator name='TROUPE_VERDICT_LIMITED' value='5'/>
    </enum-decl>
    <type-decl name='int' size-in-bits='32' id='type-id-133'/>
    <class-decl name='troupe_attribute' size-in-bits='192' is-struct='yes' visibility='default' id='type-id-134'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='value_size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='end' type-id='type-id-136' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_audience_info' size-in-bits='320' is-struct='yes' visibility='default' id='type-id-137'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='members' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='frames' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='deliveries' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='dropped' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_audience_options' size-in-bits='832' is-struct='yes' visibility='default' id='type-id-139'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='framing' type-id='type-id-140' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='768'>
        <var-decl name='is_paced' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='800'>
        <var-decl name='patience_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_backplane' size-in-bits='576' is-struct='yes' visibility='default' id='type-id-142'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='start' type-id='type-id-143' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='publish' type-id='type-id-144' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='stop' type-id='type-id-145' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='destroy' type-id='type-id-145' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='policy' type-id='type-id-146' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_backplane_event' size-in-bits='64' is-struct='yes' visibility='default' id='type-id-147'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='kind' type-id='type-id-148' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='32'>
        <var-decl name='causes' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_backplane_host' size-in-bits='384' is-struct='yes' visibility='default' id='type-id-149'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='envelope_size_max' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='is_send_only' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='received' type-id='type-id-150' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='connected' type-id='type-id-151' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='disconnected' type-id='type-id-152' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='lost' type-id='type-id-153' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_backplane_info' size-in-bits='1088' is-struct='yes' visibility='default' id='type-id-154'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='is_connected' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='outages' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='gaps' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='published' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='lost' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='unsent' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='rejected' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='received' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='delivered' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='640'>
        <var-decl name='dropped' type-id='type-id-155' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='960'>
        <var-decl name='queued' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1024'>
        <var-decl name='delivering' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_backplane_policy' size-in-bits='256' is-struct='yes' visibility='default' id='type-id-156'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='envelope_size_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='32'>
        <var-decl name='deliveries_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='queue_len_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='96'>
        <var-decl name='queue_wait_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='on_event' type-id='type-id-157' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='context' type-id='type-id-158' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_behavior' size-in-bits='512' is-struct='yes' visibility='default' id='type-id-159'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='state_size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='init' type-id='type-id-160' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='receive' type-id='type-id-161' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='signal' type-id='type-id-162' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='supervise' type-id='type-id-163' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='stop' type-id='type-id-164' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_bytes' size-in-bits='128' is-struct='yes' visibility='default' id='type-id-165'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='data' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_call_options' size-in-bits='448' is-struct='yes' visibility='default' id='type-id-166'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='timeout_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='key' type-id='type-id-167' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='headers' type-id='type-id-168' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='header_len' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='within' type-id='type-id-169' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_config_option' size-in-bits='448' is-struct='yes' visibility='default' id='type-id-170'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='key' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='kind' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='default_text' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='choices' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='help' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='min' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='max' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_confirm_options' size-in-bits='320' is-struct='yes' visibility='default' id='type-id-171'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='tag' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='timeout_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='160'>
        <var-decl name='wait_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='to_groups' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='224'>
        <var-decl name='routing' type-id='type-id-172' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='key' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_connect_options' size-in-bits='2240' is-struct='yes' visibility='default' id='type-id-173'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='address' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='session' type-id='type-id-174' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1984'>
        <var-decl name='tls' type-id='type-id-175' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2048'>
        <var-decl name='connect_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2080'>
        <var-decl name='backoff_min_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2112'>
        <var-decl name='backoff_max_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2144'>
        <var-decl name='attempts_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2176'>
        <var-decl name='is_once' type-id='type-id-1' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_connector_info' size-in-bits='4672' is-struct='yes' visibility='default' id='type-id-176'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='address' type-id='type-id-14' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2304'>
        <var-decl name='state' type-id='type-id-177' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2368'>
        <var-decl name='session' type-id='type-id-178' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2496'>
        <var-decl name='attempts' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2560'>
        <var-decl name='connections' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2624'>
        <var-decl name='unresolved' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2688'>
        <var-decl name='refused' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2752'>
        <var-decl name='timeouts' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2816'>
        <var-decl name='handshakes' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2880'>
        <var-decl name='others' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2944'>
        <var-decl name='error' type-id='type-id-6' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='4224'>
        <var-decl name='dropped' type-id='type-id-179' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_contract' size-in-bits='256' is-struct='yes' visibility='default' id='type-id-180'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='messages' type-id='type-id-181' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='message_len' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='160'>
        <var-decl name='service_len' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='services' type-id='type-id-182' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_datagram_drops' size-in-bits='448' is-struct='yes' visibility='default' id='type-id-183'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='busy' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='bad' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='unsent' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='truncated' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='overrun' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='hasty' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='unconfirmed' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_deflate' size-in-bits='96' is-struct='yes' visibility='default' id='type-id-184'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='is_on' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='32'>
        <var-decl name='size_min' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='ratio_max' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_due' size-in-bits='64' is-struct='yes' visibility='default' id='type-id-185'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='id' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_endpoint_options' size-in-bits='2816' is-struct='yes' visibility='default' id='type-id-186'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='listener' type-id='type-id-187' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2624'>
        <var-decl name='calls_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2656'>
        <var-decl name='idle_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2688'>
        <var-decl name='greet' type-id='type-id-188' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2752'>
        <var-decl name='greet_context' type-id='type-id-158' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_error_count' size-in-bits='128' is-struct='yes' visibility='default' id='type-id-189'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='error' type-id='type-id-190' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='count' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_event' size-in-bits='2496' is-struct='yes' visibility='default' id='type-id-191'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='kind' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='32'>
        <var-decl name='reason' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='target' type-id='type-id-178' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='sender' type-id='type-id-178' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='count' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='type' type-id='type-id-192' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='400'>
        <var-decl name='error' type-id='type-id-192' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='416'>
        <var-decl name='text_size' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='text' type-id='type-id-12' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_exchange' size-in-bits='448' is-struct='yes' visibility='default' id='type-id-193'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='service' type-id='type-id-194' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='method' type-id='type-id-195' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='request' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='is_servant' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='224'>
        <var-decl name='error' type-id='type-id-190' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='elapsed_ns' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='reply' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='raised' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='416'>
        <var-decl name='attempts' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_failure' size-in-bits='192' is-struct='yes' visibility='default' id='type-id-196'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='child' type-id='type-id-178' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='error' type-id='type-id-190' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='160'>
        <var-decl name='restart_count' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_field' size-in-bits='192' is-struct='yes' visibility='default' id='type-id-197'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='kinds' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='96'>
        <var-decl name='is_optional' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='size_max' type-id='type-id-135' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_flow' size-in-bits='1600' is-struct='yes' visibility='default' id='type-id-198'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='made' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='received' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='taken' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='handed_over' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='in_flight' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='dropped' type-id='type-id-199' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_frame_cut' size-in-bits='256' is-struct='yes' visibility='default' id='type-id-200'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='head_size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='body_size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='tail_size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='searched' type-id='type-id-135' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_frames_sent' size-in-bits='512' is-struct='yes' visibility='default' id='type-id-201'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='written' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='waiting' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='unsent' type-id='type-id-202' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_framing' size-in-bits='704' is-struct='yes' visibility='default' id='type-id-203'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='kind' type-id='type-id-204' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='frame_size_max' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='length_size' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='224'>
        <var-decl name='is_big_endian' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='232'>
        <var-decl name='length_counts_all' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='delimiter_size' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='288'>
        <var-decl name='delimiter' type-id='type-id-205' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='fixed_size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='cut' type-id='type-id-206' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='head' type-id='type-id-207' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='640'>
        <var-decl name='context' type-id='type-id-158' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_guest' size-in-bits='256' is-struct='yes' visibility='default' id='type-id-208'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='address' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='tls' type-id='type-id-209' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='headers' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='headers_size' type-id='type-id-135' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_handler' size-in-bits='1024' is-struct='yes' visibility='default' id='type-id-210'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='number' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='codec' type-id='type-id-211' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='224'>
        <var-decl name='states' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='cost' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='body_size_min' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='body_size_max' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='kinds' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='fields' type-id='type-id-212' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='field_len' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='640'>
        <var-decl name='check' type-id='type-id-213' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='704'>
        <var-decl name='handle' type-id='type-id-214' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='768'>
        <var-decl name='context' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='832'>
        <var-decl name='middleware' type-id='type-id-215' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='896'>
        <var-decl name='middleware_len' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='960'>
        <var-decl name='layout' type-id='type-id-216' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_handler_info' size-in-bits='768' is-struct='yes' visibility='default' id='type-id-217'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='counts' type-id='type-id-218' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='timed' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='640'>
        <var-decl name='ns_total' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='704'>
        <var-decl name='ns_max' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_header' size-in-bits='256' is-struct='yes' visibility='default' id='type-id-219'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='name' type-id='type-id-167' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='value' type-id='type-id-167' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_heartbeat' size-in-bits='192' is-struct='yes' visibility='default' id='type-id-220'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='after_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='32'>
        <var-decl name='answer_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='body' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_history_event' size-in-bits='832' is-struct='yes' visibility='default' id='type-id-221'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='kind' type-id='type-id-222' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='topic' type-id='type-id-167' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='tag' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='position' type-id='type-id-223' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='missed' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='type_name' type-id='type-id-167' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='type_version' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='640'>
        <var-decl name='type' type-id='type-id-224' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='704'>
        <var-decl name='body' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='768'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_history_options' size-in-bits='320' is-struct='yes' visibility='default' id='type-id-225'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='tag' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='after' type-id='type-id-223' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='last' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='288'>
        <var-decl name='is_replay_only' type-id='type-id-1' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_history_position' size-in-bits='128' is-struct='yes' visibility='default' id='type-id-226'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='epoch' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='seq' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_history_retention' size-in-bits='96' is-struct='yes' visibility='default' id='type-id-227'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='len_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='32'>
        <var-decl name='age_max_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='size_max' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_history_stats' size-in-bits='640' is-struct='yes' visibility='default' id='type-id-228'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='histories' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='entries' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='bytes' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='appended' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='replays' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='evicted' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='handed_over' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='conflicts' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='dropped' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_http_file' size-in-bits='256' is-struct='yes' visibility='default' id='type-id-229'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='path' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='type' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='data' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_action' size-in-bits='256' is-struct='yes' visibility='default' id='type-id-230'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='run' type-id='type-id-231' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='layout' type-id='type-id-216' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='is_anonymous' type-id='type-id-1' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_broadcast' size-in-bits='896' is-struct='yes' visibility='default' id='type-id-232'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='to' type-id='type-id-233' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='action' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='640'>
        <var-decl name='data' type-id='type-id-234' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_call' size-in-bits='1344' is-struct='yes' visibility='default' id='type-id-235'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='kind' type-id='type-id-236' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='action' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='data' type-id='type-id-234' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='reply_layout' type-id='type-id-216' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='token' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='query' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='group' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='640'>
        <var-decl name='after' type-id='type-id-237' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1216'>
        <var-decl name='last' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1248'>
        <var-decl name='wait_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1280'>
        <var-decl name='answer_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1312'>
        <var-decl name='retries' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_client_info' size-in-bits='320' is-struct='yes' visibility='default' id='type-id-238'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='state' type-id='type-id-239' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='96'>
        <var-decl name='pending' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='connections' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='late_answers' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='lost_events' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_client_options' size-in-bits='1024' is-struct='yes' visibility='default' id='type-id-240'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='url' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='headers' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='tls' type-id='type-id-175' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='prefers_msgpack' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='288'>
        <var-decl name='deflate' type-id='type-id-241' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='token' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='renew_token' type-id='type-id-242' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='on_event' type-id='type-id-243' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='context' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='640'>
        <var-decl name='events_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='672'>
        <var-decl name='pending_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='704'>
        <var-decl name='message_size_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='736'>
        <var-decl name='wait_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='768'>
        <var-decl name='answer_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='800'>
        <var-decl name='heartbeat_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='832'>
        <var-decl name='connect_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='864'>
        <var-decl name='backoff_min_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='896'>
        <var-decl name='backoff_max_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='928'>
        <var-decl name='attempts_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='960'>
        <var-decl name='is_once' type-id='type-id-1' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_data' size-in-bits='256' is-struct='yes' visibility='default' id='type-id-244'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='json' type-id='type-id-167' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='layout' type-id='type-id-216' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='message' type-id='type-id-158' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_event' size-in-bits='1152' is-struct='yes' visibility='default' id='type-id-245'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='kind' type-id='type-id-246' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='action' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='data' type-id='type-id-167' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='group' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='position' type-id='type-id-237' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='896'>
        <var-decl name='is_replay' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='960'>
        <var-decl name='missed' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1024'>
        <var-decl name='state' type-id='type-id-239' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1056'>
        <var-decl name='reason' type-id='type-id-190' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1088'>
        <var-decl name='text' type-id='type-id-21' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_filter' size-in-bits='256' is-struct='yes' visibility='default' id='type-id-247'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='before' type-id='type-id-248' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='after' type-id='type-id-249' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='on_error' type-id='type-id-249' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='context' type-id='type-id-158' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_group_rule' size-in-bits='192' is-struct='yes' visibility='default' id='type-id-250'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='prefix' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='has_presence' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='96'>
        <var-decl name='history_len' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='history_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_handler' size-in-bits='448' is-struct='yes' visibility='default' id='type-id-251'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='actions' type-id='type-id-252' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='action_len' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='filters' type-id='type-id-253' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='filter_len' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='is_anonymous' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='context' type-id='type-id-158' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_heard' size-in-bits='256' is-struct='yes' visibility='default' id='type-id-254'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='text' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='action' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='error' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='data' type-id='type-id-21' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_hooks' size-in-bits='320' is-struct='yes' visibility='default' id='type-id-255'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='connected' type-id='type-id-256' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='authenticated' type-id='type-id-256' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='disconnected' type-id='type-id-257' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='message' type-id='type-id-258' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='may_join' type-id='type-id-259' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_info' size-in-bits='1152' is-struct='yes' visibility='default' id='type-id-260'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='connections' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='requests' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='succeeded' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='rejected' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='errors' type-id='type-id-155' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='640'>
        <var-decl name='abandoned' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='704'>
        <var-decl name='refused' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='768'>
        <var-decl name='broadcasts' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='832'>
        <var-decl name='deliveries' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='896'>
        <var-decl name='undelivered' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='960'>
        <var-decl name='dropped' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1024'>
        <var-decl name='cut' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1088'>
        <var-decl name='floods' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_limits' size-in-bits='224' is-struct='yes' visibility='default' id='type-id-261'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='message_size_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='32'>
        <var-decl name='actions_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='commands_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='96'>
        <var-decl name='intake_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='wait_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='160'>
        <var-decl name='action_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='broadcast_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_member' size-in-bits='2240' is-struct='yes' visibility='default' id='type-id-262'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='connection' type-id='type-id-178' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='user' type-id='type-id-263' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_name' size-in-bits='2080' is-struct='yes' visibility='default' id='type-id-264'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='32'>
        <var-decl name='text' type-id='type-id-12' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_options' size-in-bits='1856' is-struct='yes' visibility='default' id='type-id-265'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='handlers' type-id='type-id-266' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='handler_len' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='filters' type-id='type-id-253' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='filter_len' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='authenticate' type-id='type-id-231' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='token_parameter' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='keeps_session' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='520'>
        <var-decl name='admits_on_failure' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='528'>
        <var-decl name='is_send_only' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='hooks' type-id='type-id-267' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='896'>
        <var-decl name='context' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='960'>
        <var-decl name='state_size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1024'>
        <var-decl name='error_prefix' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1088'>
        <var-decl name='error_names' type-id='type-id-22' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1408'>
        <var-decl name='limits' type-id='type-id-268' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1664'>
        <var-decl name='group_rules' type-id='type-id-269' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1728'>
        <var-decl name='group_rule_len' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1792'>
        <var-decl name='backplane' type-id='type-id-270' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_position' size-in-bits='576' is-struct='yes' visibility='default' id='type-id-271'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='epoch' type-id='type-id-18' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='seq' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_presence_event' size-in-bits='4352' is-struct='yes' visibility='default' id='type-id-272'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='kind' type-id='type-id-273' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='32'>
        <var-decl name='group' type-id='type-id-263' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2112'>
        <var-decl name='member' type-id='type-id-274' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_presence_info' size-in-bits='512' is-struct='yes' visibility='default' id='type-id-275'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='nodes' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='joins' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='leaves' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='refused' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='holes' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='snapshots' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='expired' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_receipt' size-in-bits='192' is-struct='yes' visibility='default' id='type-id-276'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='tag' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='connections' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='error' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='160'>
        <var-decl name='reserved' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_reply' size-in-bits='2880' is-struct='yes' visibility='default' id='type-id-277'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='error' type-id='type-id-190' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='32'>
        <var-decl name='phase' type-id='type-id-278' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='was_sent' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='code' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='data' type-id='type-id-167' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='message' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='problem' type-id='type-id-279' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2432'>
        <var-decl name='memory' type-id='type-id-280' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_request' size-in-bits='640' is-struct='yes' visibility='default' id='type-id-281'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='self' type-id='type-id-282' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='hub' type-id='type-id-283' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='session' type-id='type-id-284' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='action' type-id='type-id-167' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='data' type-id='type-id-167' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='message' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='http' type-id='type-id-285' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='context' type-id='type-id-158' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_result' size-in-bits='384' is-struct='yes' visibility='default' id='type-id-286'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='error' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='data' type-id='type-id-234' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='failure' type-id='type-id-190' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_session' size-in-bits='384' is-struct='yes' visibility='default' id='type-id-287'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='id' type-id='type-id-167' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='user' type-id='type-id-167' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='groups' type-id='type-id-288' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='group_len' type-id='type-id-135' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_hub_target' size-in-bits='576' is-struct='yes' visibility='default' id='type-id-289'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='kind' type-id='type-id-290' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='id' type-id='type-id-167' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='groups' type-id='type-id-288' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='group_len' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='except_connection' type-id='type-id-167' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='except_session' type-id='type-id-167' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_inbox_options' size-in-bits='256' is-struct='yes' visibility='default' id='type-id-291'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='queue_len_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='queue_size_max' type-id='type-id-135' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_incoming' size-in-bits='896' is-struct='yes' visibility='default' id='type-id-292'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='self' type-id='type-id-282' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='state' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='session' type-id='type-id-293' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='protocol' type-id='type-id-294' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='handler' type-id='type-id-295' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='message' type-id='type-id-296' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='key' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='key_size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='body' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='640'>
        <var-decl name='json' type-id='type-id-297' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='704'>
        <var-decl name='msgpack' type-id='type-id-298' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='768'>
        <var-decl name='error' type-id='type-id-190' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='832'>
        <var-decl name='decoded' type-id='type-id-158' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_interceptor' size-in-bits='192' is-struct='yes' visibility='default' id='type-id-299'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='begin' type-id='type-id-300' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='end' type-id='type-id-301' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='context' type-id='type-id-158' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_key' size-in-bits='128' is-struct='yes' visibility='default' id='type-id-302'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='number' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_layout' size-in-bits='576' is-struct='yes' visibility='default' id='type-id-303'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='fields' type-id='type-id-304' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='field_len' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='160'>
        <var-decl name='reserved_len' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='reserved' type-id='type-id-305' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='defaults' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='size' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='352'>
        <var-decl name='size_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='error_number' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='hash' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='revision' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_layout_choice' size-in-bits='128' is-struct='yes' visibility='default' id='type-id-306'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='number' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_layout_enum' size-in-bits='320' is-struct='yes' visibility='default' id='type-id-307'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='choices' type-id='type-id-308' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='choice_len' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='160'>
        <var-decl name='reserved_len' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='reserved' type-id='type-id-305' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='revision' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_layout_field' size-in-bits='512' is-struct='yes' visibility='default' id='type-id-309'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='type' type-id='type-id-310' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='key' type-id='type-id-311' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='offset' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='352'>
        <var-decl name='side_offset' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='len_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='416'>
        <var-decl name='element_size' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='value_offset' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='480'>
        <var-decl name='number' type-id='type-id-192' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='496'>
        <var-decl name='form' type-id='type-id-312' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='504'>
        <var-decl name='has_default' type-id='type-id-1' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_layout_type' size-in-bits='192' is-struct='yes' visibility='default' id='type-id-313'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='value' type-id='type-id-314' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='32'>
        <var-decl name='size_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='message' type-id='type-id-315' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='choices' type-id='type-id-316' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_listener_info' size-in-bits='3200' is-struct='yes' visibility='default' id='type-id-317'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='address' type-id='type-id-3' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='960'>
        <var-decl name='accepted' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1024'>
        <var-decl name='refused' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1088'>
        <var-decl name='handshakes_failed' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1152'>
        <var-decl name='connections' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1216'>
        <var-decl name='dropped' type-id='type-id-179' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1664'>
        <var-decl name='errors' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1728'>
        <var-decl name='is_draining' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1792'>
        <var-decl name='cut' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1856'>
        <var-decl name='refused_full' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1920'>
        <var-decl name='refused_address' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1984'>
        <var-decl name='ended' type-id='type-id-318' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3008'>
        <var-decl name='handshakes_delayed' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3072'>
        <var-decl name='crowded' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3136'>
        <var-decl name='refused_rate' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_listener_options' size-in-bits='2560' is-struct='yes' visibility='default' id='type-id-319'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='address' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='session' type-id='type-id-174' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1984'>
        <var-decl name='tls' type-id='type-id-320' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2048'>
        <var-decl name='backlog' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2080'>
        <var-decl name='connections_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2112'>
        <var-decl name='connections_per_address_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2144'>
        <var-decl name='accepts_per_second_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2176'>
        <var-decl name='handshakes_per_second_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2208'>
        <var-decl name='spread' type-id='type-id-321' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2240'>
        <var-decl name='usher' type-id='type-id-322' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2304'>
        <var-decl name='usher_context' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2368'>
        <var-decl name='protocol' type-id='type-id-323' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2432'>
        <var-decl name='replaces_silent' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2464'>
        <var-decl name='amplification_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2496'>
        <var-decl name='unconfirmed_max' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_log_field' size-in-bits='128' is-struct='yes' visibility='default' id='type-id-324'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='key' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='value' type-id='type-id-21' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_log_record' size-in-bits='320' is-struct='yes' visibility='default' id='type-id-325'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='wall_ms' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='level' type-id='type-id-326' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='96'>
        <var-decl name='room' type-id='type-id-327' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='event' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='fields' type-id='type-id-328' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='field_count' type-id='type-id-135' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_member' size-in-bits='11008' is-struct='yes' visibility='default' id='type-id-329'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='uid' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='up_number' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='state' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='160'>
        <var-decl name='incarnation' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='is_self' type-id='type-id-312' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='200'>
        <var-decl name='is_suspected' type-id='type-id-312' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='208'>
        <var-decl name='is_unreachable' type-id='type-id-312' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='216'>
        <var-decl name='roles_len' type-id='type-id-312' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='224'>
        <var-decl name='reserved' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='address' type-id='type-id-12' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2304'>
        <var-decl name='name' type-id='type-id-18' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2816'>
        <var-decl name='roles' type-id='type-id-10' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_member_event' size-in-bits='11072' is-struct='yes' visibility='default' id='type-id-330'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='kind' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='32'>
        <var-decl name='reserved' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='member' type-id='type-id-331' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_memory' size-in-bits='448' is-struct='yes' visibility='default' id='type-id-332'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='room' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='room_size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='size_max' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='at' type-id='type-id-333' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='left' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='allocated' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='blocks' type-id='type-id-158' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_message' size-in-bits='320' is-struct='yes' visibility='default' id='type-id-334'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='sender' type-id='type-id-178' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='body' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='type' type-id='type-id-224' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='272'>
        <var-decl name='is_frame' type-id='type-id-1' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_method' size-in-bits='448' is-struct='yes' visibility='default' id='type-id-335'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='request' type-id='type-id-216' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='reply' type-id='type-id-216' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='errors' type-id='type-id-181' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='error_len' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='288'>
        <var-decl name='flags' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='deadline_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='352'>
        <var-decl name='number' type-id='type-id-192' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='permission' type-id='type-id-21' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_method_stats' size-in-bits='640' is-struct='yes' visibility='default' id='type-id-336'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='service' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='method' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='calls' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='errors' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='bytes_in' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='bytes_out' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='p50_ns' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='p99_ns' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='cancelled' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='expired' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_middleware' size-in-bits='320' is-struct='yes' visibility='default' id='type-id-337'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='is_early' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='begin' type-id='type-id-338' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='end' type-id='type-id-339' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='context' type-id='type-id-158' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_node_options' size-in-bits='3968' is-struct='yes' visibility='default' id='type-id-340'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='cluster_name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='bind' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='advertise' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='seeds' type-id='type-id-341' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='seeds_file' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='seeds_dns' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='roles' type-id='type-id-341' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='704'>
        <var-decl name='insecure' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='768'>
        <var-decl name='secret_key' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='832'>
        <var-decl name='secret_key_file' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='896'>
        <var-decl name='allowed_keys' type-id='type-id-341' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1024'>
        <var-decl name='allowed_keys_file' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1088'>
        <var-decl name='dispatchers' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1152'>
        <var-decl name='groups' type-id='type-id-341' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1280'>
        <var-decl name='pin_threads' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1312'>
        <var-decl name='throughput' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1344'>
        <var-decl name='slice_us' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1376'>
        <var-decl name='slow_receive_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1408'>
        <var-decl name='offload_threads' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1440'>
        <var-decl name='offload_queue_len_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1472'>
        <var-decl name='memory_size_max' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1536'>
        <var-decl name='link_stall_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1600'>
        <var-decl name='link_window' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1664'>
        <var-decl name='link_queue_size_max' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1728'>
        <var-decl name='link_connections_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1760'>
        <var-decl name='probe_interval_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1792'>
        <var-decl name='probe_timeout_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1824'>
        <var-decl name='suspicion_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1856'>
        <var-decl name='gossip_interval_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1888'>
        <var-decl name='stable_after_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1920'>
        <var-decl name='leave_timeout_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1952'>
        <var-decl name='members_min' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1984'>
        <var-decl name='form_quorum' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2016'>
        <var-decl name='split_policy' type-id='type-id-342' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2048'>
        <var-decl name='quorum_len' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2080'>
        <var-decl name='pubsub_gossip_interval_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2112'>
        <var-decl name='pubsub_tombstone_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2144'>
        <var-decl name='pubsub_names_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2176'>
        <var-decl name='pubsub_routing' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2240'>
        <var-decl name='pubsub_role' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2304'>
        <var-decl name='pubsub_no_dead_letters' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2368'>
        <var-decl name='admin_socket' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2432'>
        <var-decl name='admin_clients_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2496'>
        <var-decl name='log' type-id='type-id-343' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2560'>
        <var-decl name='log_user' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2624'>
        <var-decl name='log_level' type-id='type-id-326' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2688'>
        <var-decl name='log_levels' type-id='type-id-341' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2816'>
        <var-decl name='on_state' type-id='type-id-344' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2880'>
        <var-decl name='on_state_user' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2944'>
        <var-decl name='peers_file' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3008'>
        <var-decl name='gateway_drain_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3040'>
        <var-decl name='gateway_connections_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3072'>
        <var-decl name='output_size_max' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3136'>
        <var-decl name='gateway_gather_us' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3200'>
        <var-decl name='endpoint_address' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3264'>
        <var-decl name='endpoint_certificate_file' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3328'>
        <var-decl name='endpoint_key_file' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3392'>
        <var-decl name='endpoint_ca_file' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3456'>
        <var-decl name='endpoint_calls_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3488'>
        <var-decl name='endpoint_idle_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3520'>
        <var-decl name='service_addresses' type-id='type-id-341' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3648'>
        <var-decl name='service_dispatch_timeout_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3712'>
        <var-decl name='endpoint_crl_file' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3776'>
        <var-decl name='service_drain_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3840'>
        <var-decl name='pubsub_history_size_max' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3904'>
        <var-decl name='pubsub_histories_max' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_part' size-in-bits='128' is-struct='yes' visibility='default' id='type-id-345'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='data' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_problem' size-in-bits='2048' is-struct='yes' visibility='default' id='type-id-346'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='text' type-id='type-id-12' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_protocol_info' size-in-bits='704' is-struct='yes' visibility='default' id='type-id-347'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='counts' type-id='type-id-218' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='answers_lost' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='640'>
        <var-decl name='not_frames' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_protocol_options' size-in-bits='832' is-struct='yes' visibility='default' id='type-id-348'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='key_kind' type-id='type-id-349' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='96'>
        <var-decl name='key_size' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='is_big_endian' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='key_member' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='depth_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='288'>
        <var-decl name='values_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='has_error_key' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='error_key' type-id='type-id-350' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='on_unknown' type-id='type-id-351' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='544'>
        <var-decl name='on_malformed' type-id='type-id-351' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='on_forbidden' type-id='type-id-351' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='608'>
        <var-decl name='on_limited' type-id='type-id-351' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='640'>
        <var-decl name='on_failed' type-id='type-id-351' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='704'>
        <var-decl name='refuse' type-id='type-id-352' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='768'>
        <var-decl name='refuse_context' type-id='type-id-158' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_protocol_session' size-in-bits='704' is-struct='yes' visibility='default' id='type-id-353'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='state' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='32'>
        <var-decl name='is_metered' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='tokens' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='metered_ns' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='counts' type-id='type-id-218' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_proxy_options' size-in-bits='832' is-struct='yes' visibility='default' id='type-id-354'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='service' type-id='type-id-194' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='address' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='servant' type-id='type-id-178' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='timeout_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='352'>
        <var-decl name='dispatch_timeout_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='calls_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='reply_size_max' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='principal' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='interceptors' type-id='type-id-355' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='640'>
        <var-decl name='interceptor_len' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='704'>
        <var-decl name='tls' type-id='type-id-356' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='768'>
        <var-decl name='connect_timeout_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='800'>
        <var-decl name='idle_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_proxy_stats' size-in-bits='704' is-struct='yes' visibility='default' id='type-id-357'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='service' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='method' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='calls' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='errors' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='failed' type-id='type-id-358' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='failed_len' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='retries' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='bytes_out' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='bytes_in' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='p50_ns' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='640'>
        <var-decl name='p99_ns' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_published' size-in-bits='192' is-struct='yes' visibility='default' id='type-id-359'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='tag' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='subscribers' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='nodes' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='160'>
        <var-decl name='error' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_pubsub_ack' size-in-bits='1344' is-struct='yes' visibility='default' id='type-id-360'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='tag' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='topic' type-id='type-id-361' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='answer' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='224'>
        <var-decl name='error' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='nodes' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='288'>
        <var-decl name='missing_len' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='missing' type-id='type-id-318' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_pubsub_stats' size-in-bits='640' is-struct='yes' visibility='default' id='type-id-362'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='names' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='topics' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='entries' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='tombstones' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='deltas_received' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='digests_sent' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='gossip_bytes_sent' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='gossip_bytes_received' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='refused' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_redis_options' size-in-bits='448' is-struct='yes' visibility='default' id='type-id-363'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='address' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='channel' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='user' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='password' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='timeout_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='352'>
        <var-decl name='backoff_min_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='backoff_max_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='416'>
        <var-decl name='outbox_size_max' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_ref' size-in-bits='128' is-struct='yes' visibility='default' id='type-id-364'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='node' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='id' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_reply' size-in-bits='384' is-struct='yes' visibility='default' id='type-id-365'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='error' type-id='type-id-190' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='message' type-id='type-id-366' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_request' size-in-bits='256' is-struct='yes' visibility='default' id='type-id-367'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='proxy' type-id='type-id-368' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='method' type-id='type-id-195' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='message' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='options' type-id='type-id-369' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_result' size-in-bits='4992' is-struct='yes' visibility='default' id='type-id-370'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='error' type-id='type-id-190' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='32'>
        <var-decl name='raised' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='reply' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='text' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='servant' type-id='type-id-178' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='headers' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='headers_size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='memory' type-id='type-id-280' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='896'>
        <var-decl name='own' type-id='type-id-371' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_router_options' size-in-bits='576' is-struct='yes' visibility='default' id='type-id-372'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='route' type-id='type-id-373' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='behavior' type-id='type-id-374' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='args' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='args_size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='routees' type-id='type-id-375' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='routees_len' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='hash_key' type-id='type-id-376' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_send_options' size-in-bits='192' is-struct='yes' visibility='default' id='type-id-377'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='local_affinity' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='96'>
        <var-decl name='routing' type-id='type-id-172' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='key' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_servant' size-in-bits='384' is-struct='yes' visibility='default' id='type-id-378'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='service' type-id='type-id-194' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='functions' type-id='type-id-379' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='methods' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='behavior' type-id='type-id-374' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='on_due' type-id='type-id-380' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_serve_options' size-in-bits='640' is-struct='yes' visibility='default' id='type-id-381'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='instances' type-id='type-id-382' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='160'>
        <var-decl name='idle_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='instances_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='224'>
        <var-decl name='queue_len_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='due_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='288'>
        <var-decl name='is_private' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='permit' type-id='type-id-383' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='permit_context' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='interceptors' type-id='type-id-355' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='interceptor_len' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='spawn' type-id='type-id-384' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_service' size-in-bits='512' is-struct='yes' visibility='default' id='type-id-385'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='methods' type-id='type-id-195' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='method_len' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='160'>
        <var-decl name='reserved_len' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='reserved' type-id='type-id-305' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='description' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='description_size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='hash' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='revision' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_service_info' size-in-bits='384' is-struct='yes' visibility='default' id='type-id-386'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='hash' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='servant' type-id='type-id-178' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='instances' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='288'>
        <var-decl name='is_reachable' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='refused' type-id='type-id-21' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_session_info' size-in-bits='3264' is-struct='yes' visibility='default' id='type-id-387'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='client' type-id='type-id-3' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='960'>
        <var-decl name='end' type-id='type-id-388' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1024'>
        <var-decl name='frames_in' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1088'>
        <var-decl name='frames_out' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1152'>
        <var-decl name='bytes_in' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1216'>
        <var-decl name='bytes_out' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1280'>
        <var-decl name='waiting_size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1344'>
        <var-decl name='frames_refused' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1408'>
        <var-decl name='dropped' type-id='type-id-179' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1856'>
        <var-decl name='sent' type-id='type-id-389' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2368'>
        <var-decl name='local' type-id='type-id-3' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_session_options' size-in-bits='1792' is-struct='yes' visibility='default' id='type-id-390'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='behavior' type-id='type-id-374' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='args' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='args_size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='transport' type-id='type-id-391' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='framing' type-id='type-id-140' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1024'>
        <var-decl name='send_size_max' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1088'>
        <var-decl name='slow_client' type-id='type-id-392' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1120'>
        <var-decl name='frames_per_second_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1152'>
        <var-decl name='idle_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1184'>
        <var-decl name='frame_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1216'>
        <var-decl name='stall_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1248'>
        <var-decl name='keepalive_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1280'>
        <var-decl name='handshake_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1312'>
        <var-decl name='half_closed_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1344'>
        <var-decl name='heartbeat' type-id='type-id-393' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1536'>
        <var-decl name='mail_len_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1600'>
        <var-decl name='mail_size_max' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1664'>
        <var-decl name='socket_buffer_size' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1696'>
        <var-decl name='first_frame_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1728'>
        <var-decl name='websocket' type-id='type-id-394' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_signal' size-in-bits='192' is-struct='yes' visibility='default' id='type-id-395'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='kind' type-id='type-id-396' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='32'>
        <var-decl name='reason' type-id='type-id-190' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='who' type-id='type-id-178' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_spawn_options' size-in-bits='768' is-struct='yes' visibility='default' id='type-id-397'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='args' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='args_size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='place' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='group' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='mailbox_len_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='mailbox_size_max' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='overflow' type-id='type-id-398' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='544'>
        <var-decl name='supervision' type-id='type-id-399' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_stats' size-in-bits='3840' is-struct='yes' visibility='default' id='type-id-400'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='user' type-id='type-id-401' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='1664'>
        <var-decl name='system' type-id='type-id-401' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3264'>
        <var-decl name='actors' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3328'>
        <var-decl name='spawned' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3392'>
        <var-decl name='asks' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3456'>
        <var-decl name='timers' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3520'>
        <var-decl name='parked' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3584'>
        <var-decl name='pool_bytes' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3648'>
        <var-decl name='wakeups' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3712'>
        <var-decl name='dispatchers' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='3776'>
        <var-decl name='pool_kept_bytes' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_string_list' size-in-bits='128' is-struct='yes' visibility='default' id='type-id-402'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='items' type-id='type-id-403' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='len' type-id='type-id-135' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_subscribe_options' size-in-bits='384' is-struct='yes' visibility='default' id='type-id-404'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='group' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='group_size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='tag' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='no_ack' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='264'>
        <var-decl name='cluster' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='272'>
        <var-decl name='with_topic' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='288'>
        <var-decl name='timeout_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='slow' type-id='type-id-405' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='352'>
        <var-decl name='queue_len_max' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_supervision' size-in-bits='192' is-struct='yes' visibility='default' id='type-id-406'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='directive' type-id='type-id-407' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='32'>
        <var-decl name='all_for_one' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='restarts_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='96'>
        <var-decl name='window_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='backoff_min_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='160'>
        <var-decl name='backoff_max_ms' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_text' size-in-bits='128' is-struct='yes' visibility='default' id='type-id-408'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='data' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_tls_client_options' size-in-bits='704' is-struct='yes' visibility='default' id='type-id-409'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='server_name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='ca_file' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='is_unverified' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='certificate_file' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='key_file' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='protocols' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='version_min' type-id='type-id-410' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='crl_file' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='verify_fn' type-id='type-id-411' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='640'>
        <var-decl name='verify_context' type-id='type-id-158' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_tls_identity' size-in-bits='192' is-struct='yes' visibility='default' id='type-id-412'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='server_name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='certificate_file' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='key_file' type-id='type-id-21' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_tls_info' size-in-bits='7424' is-struct='yes' visibility='default' id='type-id-413'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='version' type-id='type-id-8' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='cipher' type-id='type-id-18' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='704'>
        <var-decl name='server_name' type-id='type-id-12' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='2752'>
        <var-decl name='protocol' type-id='type-id-12' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='4800'>
        <var-decl name='is_resumed' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='4808'>
        <var-decl name='subject' type-id='type-id-12' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='6856'>
        <var-decl name='fingerprint' type-id='type-id-19' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_tls_options' size-in-bits='640' is-struct='yes' visibility='default' id='type-id-414'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='identities' type-id='type-id-415' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='identities_len' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='ca_file' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='verify' type-id='type-id-416' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='protocols' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='version_min' type-id='type-id-410' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='crl_file' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='verify_fn' type-id='type-id-411' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='verify_context' type-id='type-id-158' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_tls_peer' size-in-bits='256' is-struct='yes' visibility='default' id='type-id-417'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='subject' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='fingerprint' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='names' type-id='type-id-403' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='names_len' type-id='type-id-135' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_topic' size-in-bits='128' is-struct='yes' visibility='default' id='type-id-418'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='id' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='32'>
        <var-decl name='generation' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='hash' type-id='type-id-138' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_topic_info' size-in-bits='320' is-struct='yes' visibility='default' id='type-id-419'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='name' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='name_size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='subscribers_here' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='subscribers_others' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='nodes' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='288'>
        <var-decl name='groups' type-id='type-id-141' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_topic_options' size-in-bits='128' is-struct='yes' visibility='default' id='type-id-420'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='slow_node' type-id='type-id-421' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_traffic' size-in-bits='1024' is-struct='yes' visibility='default' id='type-id-422'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='sessions' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='frames_in' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='frames_out' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='frames_refused' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='bytes_in' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='bytes_out' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='waiting_size' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='sent' type-id='type-id-389' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_type' size-in-bits='16' is-struct='yes' visibility='default' id='type-id-423'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='id' type-id='type-id-192' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_type_options' size-in-bits='640' is-struct='yes' visibility='default' id='type-id-424'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='name' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='version' type-id='type-id-138' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='size_max' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='fixed_size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='encode' type-id='type-id-425' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='decode' type-id='type-id-426' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='free_object' type-id='type-id-427' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='layout' type-id='type-id-216' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='weigh' type-id='type-id-428' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_websocket_info' size-in-bits='384' is-struct='yes' visibility='default' id='type-id-429'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='subprotocol' type-id='type-id-167' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='has_deflate' type-id='type-id-1' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='224'>
        <var-decl name='close_code' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='close_reason' type-id='type-id-167' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_websocket_options' size-in-bits='896' is-struct='yes' visibility='default' id='type-id-430'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='size' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='subprotocols' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='fragments_max' type-id='type-id-141' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='160'>
        <var-decl name='deflate' type-id='type-id-241' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='256'>
        <var-decl name='routes' type-id='type-id-431' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='320'>
        <var-decl name='route_len' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='384'>
        <var-decl name='origins' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='448'>
        <var-decl name='files' type-id='type-id-432' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='512'>
        <var-decl name='file_len' type-id='type-id-135' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='576'>
        <var-decl name='health_path' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='640'>
        <var-decl name='target' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='704'>
        <var-decl name='headers' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='768'>
        <var-decl name='on_refusal' type-id='type-id-433' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='832'>
        <var-decl name='context' type-id='type-id-158' visibility='default'/>
      </data-member>
    </class-decl>
    <class-decl name='troupe_websocket_route' size-in-bits='256' is-struct='yes' visibility='default' id='type-id-434'>
      <data-member access='public' layout-offset-in-bits='0'>
        <var-decl name='path' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='64'>
        <var-decl name='query' type-id='type-id-21' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='128'>
        <var-decl name='behavior' type-id='type-id-374' visibility='default'/>
      </data-member>
      <data-member access='public' layout-offset-in-bits='192'>
        <var-decl name='is_guarded' type-id='type-id-1' visibility='default'/>
      </data-member>
    </class-decl>
    <typedef-decl name='__uint16_t' type-id='type-id-435' id='type-id-436'/>
    <typedef-decl name='__uint32_t' type-id='type-id-437' id='type-id-438'/>
    <typedef-decl name='__uint64_t' type-id='type-id-4' id='type-id-439'/>
    <typedef-decl name='__uint8_t' type-id='type-id-440' id='type-id-441'/>
    <typedef-decl name='size_t' type-id='type-id-4' id='type-id-135'/>
    <typedef-decl name='troupe_actor_t' type-id='type-id-442' id='type-id-443'/>
    <typedef-decl name='troupe_attribute_t' type-id='type-id-134' id='type-id-444'/>
    <typedef-decl name='troupe_audience_info_t' type-id='type-id-137' id='type-id-445'/>
    <typedef-decl name='troupe_audience_options_t' type-id='type-id-139' id='type-id-446'/>
    <typedef-decl name='troupe_audience_t' type-id='type-id-447' id='type-id-448'/>
    <typedef-decl name='troupe_backplane_drop_t' type-id='type-id-83' id='type-id-449'/>
    <typedef-decl name='troupe_backplane_event_kind_t' type-id='type-id-84' id='type-id-148'/>
    <typedef-decl name='troupe_backplane_event_t' type-id='type-id-147' id='type-id-450'/>
    <typedef-decl name='troupe_backplane_host_t' type-id='type-id-149' id='type-id-451'/>
    <typedef-decl name='troupe_backplane_info_t' type-id='type-id-154' id='type-id-452'/>
    <typedef-decl name='troupe_backplane_policy_t' type-id='type-id-156' id='type-id-146'/>
    <typedef-decl name='troupe_backplane_t' type-id='type-id-142' id='type-id-453'/>
    <typedef-decl name='troupe_begin_fn' type-id='type-id-454' id='type-id-338'/>
    <typedef-decl name='troupe_behavior_t' type-id='type-id-159' id='type-id-455'/>
    <typedef-decl name='troupe_body_t' type-id='type-id-456' id='type-id-457'/>
    <typedef-decl name='troupe_bytes_t' type-id='type-id-165' id='type-id-458'/>
    <typedef-decl name='troupe_call_options_t' type-id='type-id-166' id='type-id-459'/>
    <typedef-decl name='troupe_call_t' type-id='type-id-460' id='type-id-461'/>
    <typedef-decl name='troupe_change_fn' type-id='type-id-462' id='type-id-463'/>
    <typedef-decl name='troupe_change_t' type-id='type-id-85' id='type-id-464'/>
    <typedef-decl name='troupe_check_fn' type-id='type-id-465' id='type-id-213'/>
    <typedef-decl name='troupe_close_code_t' type-id='type-id-86' id='type-id-466'/>
    <typedef-decl name='troupe_codec_t' type-id='type-id-87' id='type-id-211'/>
    <typedef-decl name='troupe_config_option_t' type-id='type-id-170' id='type-id-467'/>
    <typedef-decl name='troupe_config_source_t' type-id='type-id-88' id='type-id-468'/>
    <typedef-decl name='troupe_config_t' type-id='type-id-469' id='type-id-470'/>
    <typedef-decl name='troupe_confirm_options_t' type-id='type-id-171' id='type-id-471'/>
    <typedef-decl name='troupe_connect_options_t' type-id='type-id-173' id='type-id-472'/>
    <typedef-decl name='troupe_connector_info_t' type-id='type-id-176' id='type-id-473'/>
    <typedef-decl name='troupe_connector_state_t' type-id='type-id-89' id='type-id-177'/>
    <typedef-decl name='troupe_contract_t' type-id='type-id-180' id='type-id-474'/>
    <typedef-decl name='troupe_datagram_drops_t' type-id='type-id-183' id='type-id-179'/>
    <typedef-decl name='troupe_decode_fn' type-id='type-id-475' id='type-id-426'/>
    <typedef-decl name='troupe_deflate_t' type-id='type-id-184' id='type-id-241'/>
    <typedef-decl name='troupe_directive_t' type-id='type-id-90' id='type-id-407'/>
    <typedef-decl name='troupe_done_fn' type-id='type-id-476' id='type-id-477'/>
    <typedef-decl name='troupe_drop_t' type-id='type-id-91' id='type-id-478'/>
    <typedef-decl name='troupe_due_event_t' type-id='type-id-92' id='type-id-479'/>
    <typedef-decl name='troupe_due_fn' type-id='type-id-480' id='type-id-380'/>
    <typedef-decl name='troupe_due_t' type-id='type-id-185' id='type-id-481'/>
    <typedef-decl name='troupe_encode_fn' type-id='type-id-482' id='type-id-425'/>
    <typedef-decl name='troupe_end_fn' type-id='type-id-483' id='type-id-339'/>
    <typedef-decl name='troupe_endpoint_options_t' type-id='type-id-186' id='type-id-484'/>
    <typedef-decl name='troupe_err_t' type-id='type-id-93' id='type-id-190'/>
    <typedef-decl name='troupe_error_count_t' type-id='type-id-189' id='type-id-485'/>
    <typedef-decl name='troupe_event_kind_t' type-id='type-id-94' id='type-id-486'/>
    <typedef-decl name='troupe_event_t' type-id='type-id-191' id='type-id-487'/>
    <typedef-decl name='troupe_exchange_t' type-id='type-id-193' id='type-id-488'/>
    <typedef-decl name='troupe_failure_t' type-id='type-id-196' id='type-id-489'/>
    <typedef-decl name='troupe_field_t' type-id='type-id-197' id='type-id-490'/>
    <typedef-decl name='troupe_flow_t' type-id='type-id-198' id='type-id-401'/>
    <typedef-decl name='troupe_form_t' type-id='type-id-95' id='type-id-491'/>
    <typedef-decl name='troupe_frame_cut_fn' type-id='type-id-492' id='type-id-206'/>
    <typedef-decl name='troupe_frame_cut_t' type-id='type-id-200' id='type-id-493'/>
    <typedef-decl name='troupe_frame_head_fn' type-id='type-id-494' id='type-id-207'/>
    <typedef-decl name='troupe_frames_sent_t' type-id='type-id-201' id='type-id-389'/>
    <typedef-decl name='troupe_framing_kind_t' type-id='type-id-96' id='type-id-204'/>
    <typedef-decl name='troupe_framing_t' type-id='type-id-203' id='type-id-140'/>
    <typedef-decl name='troupe_free_fn' type-id='type-id-136' id='type-id-427'/>
    <typedef-decl name='troupe_gateway_news_t' type-id='type-id-97' id='type-id-495'/>
    <typedef-decl name='troupe_greet_fn' type-id='type-id-496' id='type-id-188'/>
    <typedef-decl name='troupe_guest_t' type-id='type-id-208' id='type-id-497'/>
    <typedef-decl name='troupe_handle_fn' type-id='type-id-498' id='type-id-214'/>
    <typedef-decl name='troupe_handler_info_t' type-id='type-id-217' id='type-id-499'/>
    <typedef-decl name='troupe_handler_t' type-id='type-id-210' id='type-id-500'/>
    <typedef-decl name='troupe_hash_key_fn' type-id='type-id-501' id='type-id-376'/>
    <typedef-decl name='troupe_header_t' type-id='type-id-219' id='type-id-502'/>
    <typedef-decl name='troupe_heartbeat_t' type-id='type-id-220' id='type-id-393'/>
    <typedef-decl name='troupe_history_event_kind_t' type-id='type-id-98' id='type-id-222'/>
    <typedef-decl name='troupe_history_event_t' type-id='type-id-221' id='type-id-503'/>
    <typedef-decl name='troupe_history_options_t' type-id='type-id-225' id='type-id-504'/>
    <typedef-decl name='troupe_history_position_t' type-id='type-id-226' id='type-id-223'/>
    <typedef-decl name='troupe_history_retention_t' type-id='type-id-227' id='type-id-505'/>
    <typedef-decl name='troupe_history_stats_t' type-id='type-id-228' id='type-id-506'/>
    <typedef-decl name='troupe_http_file_t' type-id='type-id-229' id='type-id-507'/>
    <typedef-decl name='troupe_http_request_t' type-id='type-id-508' id='type-id-509'/>
    <typedef-decl name='troupe_hub_action_fn' type-id='type-id-510' id='type-id-231'/>
    <typedef-decl name='troupe_hub_action_t' type-id='type-id-230' id='type-id-511'/>
    <typedef-decl name='troupe_hub_ask_fn' type-id='type-id-512' id='type-id-513'/>
    <typedef-decl name='troupe_hub_broadcast_t' type-id='type-id-232' id='type-id-514'/>
    <typedef-decl name='troupe_hub_call_kind_t' type-id='type-id-99' id='type-id-236'/>
    <typedef-decl name='troupe_hub_call_t' type-id='type-id-235' id='type-id-515'/>
    <typedef-decl name='troupe_hub_client_info_t' type-id='type-id-238' id='type-id-516'/>
    <typedef-decl name='troupe_hub_client_options_t' type-id='type-id-240' id='type-id-517'/>
    <typedef-decl name='troupe_hub_client_state_t' type-id='type-id-100' id='type-id-239'/>
    <typedef-decl name='troupe_hub_client_t' type-id='type-id-518' id='type-id-519'/>
    <typedef-decl name='troupe_hub_data_t' type-id='type-id-244' id='type-id-234'/>
    <typedef-decl name='troupe_hub_error_t' type-id='type-id-101' id='type-id-520'/>
    <typedef-decl name='troupe_hub_event_kind_t' type-id='type-id-102' id='type-id-246'/>
    <typedef-decl name='troupe_hub_event_t' type-id='type-id-245' id='type-id-521'/>
    <typedef-decl name='troupe_hub_filter_t' type-id='type-id-247' id='type-id-522'/>
    <typedef-decl name='troupe_hub_group_rule_t' type-id='type-id-250' id='type-id-523'/>
    <typedef-decl name='troupe_hub_handler_t' type-id='type-id-251' id='type-id-524'/>
    <typedef-decl name='troupe_hub_heard_t' type-id='type-id-254' id='type-id-525'/>
    <typedef-decl name='troupe_hub_hooks_t' type-id='type-id-255' id='type-id-267'/>
    <typedef-decl name='troupe_hub_info_t' type-id='type-id-260' id='type-id-526'/>
    <typedef-decl name='troupe_hub_limits_t' type-id='type-id-261' id='type-id-268'/>
    <typedef-decl name='troupe_hub_member_t' type-id='type-id-262' id='type-id-274'/>
    <typedef-decl name='troupe_hub_name_t' type-id='type-id-264' id='type-id-263'/>
    <typedef-decl name='troupe_hub_options_t' type-id='type-id-265' id='type-id-527'/>
    <typedef-decl name='troupe_hub_phase_t' type-id='type-id-103' id='type-id-278'/>
    <typedef-decl name='troupe_hub_position_t' type-id='type-id-271' id='type-id-237'/>
    <typedef-decl name='troupe_hub_presence_event_t' type-id='type-id-272' id='type-id-528'/>
    <typedef-decl name='troupe_hub_presence_info_t' type-id='type-id-275' id='type-id-529'/>
    <typedef-decl name='troupe_hub_presence_kind_t' type-id='type-id-104' id='type-id-273'/>
    <typedef-decl name='troupe_hub_probe_t' type-id='type-id-530' id='type-id-531'/>
    <typedef-decl name='troupe_hub_receipt_t' type-id='type-id-276' id='type-id-532'/>
    <typedef-decl name='troupe_hub_reply_fn' type-id='type-id-533' id='type-id-534'/>
    <typedef-decl name='troupe_hub_reply_t' type-id='type-id-277' id='type-id-535'/>
    <typedef-decl name='troupe_hub_request_t' type-id='type-id-281' id='type-id-536'/>
    <typedef-decl name='troupe_hub_result_t' type-id='type-id-286' id='type-id-537'/>
    <typedef-decl name='troupe_hub_session_t' type-id='type-id-287' id='type-id-538'/>
    <typedef-decl name='troupe_hub_t' type-id='type-id-539' id='type-id-540'/>
    <typedef-decl name='troupe_hub_target_kind_t' type-id='type-id-105' id='type-id-290'/>
    <typedef-decl name='troupe_hub_target_t' type-id='type-id-289' id='type-id-233'/>
    <typedef-decl name='troupe_hub_ticket_t' type-id='type-id-541' id='type-id-542'/>
    <typedef-decl name='troupe_inbox_options_t' type-id='type-id-291' id='type-id-543'/>
    <typedef-decl name='troupe_inbox_t' type-id='type-id-544' id='type-id-545'/>
    <typedef-decl name='troupe_incoming_t' type-id='type-id-292' id='type-id-546'/>
    <typedef-decl name='troupe_instances_t' type-id='type-id-106' id='type-id-382'/>
    <typedef-decl name='troupe_interceptor_t' type-id='type-id-299' id='type-id-547'/>
    <typedef-decl name='troupe_key_kind_t' type-id='type-id-107' id='type-id-349'/>
    <typedef-decl name='troupe_key_t' type-id='type-id-302' id='type-id-350'/>
    <typedef-decl name='troupe_layout_choice_t' type-id='type-id-306' id='type-id-548'/>
    <typedef-decl name='troupe_layout_enum_t' type-id='type-id-307' id='type-id-549'/>
    <typedef-decl name='troupe_layout_field_t' type-id='type-id-309' id='type-id-550'/>
    <typedef-decl name='troupe_layout_t' type-id='type-id-303' id='type-id-551'/>
    <typedef-decl name='troupe_layout_type_t' type-id='type-id-313' id='type-id-310'/>
    <typedef-decl name='troupe_letter_t' type-id='type-id-552' id='type-id-553'/>
    <typedef-decl name='troupe_link_change_t' type-id='type-id-108' id='type-id-554'/>
    <typedef-decl name='troupe_listener_info_t' type-id='type-id-317' id='type-id-555'/>
    <typedef-decl name='troupe_listener_options_t' type-id='type-id-319' id='type-id-187'/>
    <typedef-decl name='troupe_log_field_t' type-id='type-id-324' id='type-id-556'/>
    <typedef-decl name='troupe_log_fn' type-id='type-id-557' id='type-id-343'/>
    <typedef-decl name='troupe_log_level_t' type-id='type-id-109' id='type-id-326'/>
    <typedef-decl name='troupe_log_record_t' type-id='type-id-325' id='type-id-558'/>
    <typedef-decl name='troupe_log_room_t' type-id='type-id-110' id='type-id-327'/>
    <typedef-decl name='troupe_member_event_kind_t' type-id='type-id-111' id='type-id-559'/>
    <typedef-decl name='troupe_member_event_t' type-id='type-id-330' id='type-id-560'/>
    <typedef-decl name='troupe_member_state_t' type-id='type-id-112' id='type-id-561'/>
    <typedef-decl name='troupe_member_t' type-id='type-id-329' id='type-id-331'/>
    <typedef-decl name='troupe_memory_t' type-id='type-id-332' id='type-id-280'/>
    <typedef-decl name='troupe_message_t' type-id='type-id-334' id='type-id-366'/>
    <typedef-decl name='troupe_method_fn' type-id='type-id-562' id='type-id-563'/>
    <typedef-decl name='troupe_method_stats_fn' type-id='type-id-564' id='type-id-565'/>
    <typedef-decl name='troupe_method_stats_t' type-id='type-id-336' id='type-id-566'/>
    <typedef-decl name='troupe_method_t' type-id='type-id-335' id='type-id-567'/>
    <typedef-decl name='troupe_middleware_t' type-id='type-id-337' id='type-id-568'/>
    <typedef-decl name='troupe_node_options_t' type-id='type-id-340' id='type-id-569'/>
    <typedef-decl name='troupe_node_state_fn' type-id='type-id-570' id='type-id-344'/>
    <typedef-decl name='troupe_node_state_t' type-id='type-id-113' id='type-id-571'/>
    <typedef-decl name='troupe_node_t' type-id='type-id-572' id='type-id-573'/>
    <typedef-decl name='troupe_outcome_t' type-id='type-id-114' id='type-id-574'/>
    <typedef-decl name='troupe_overflow_t' type-id='type-id-115' id='type-id-398'/>
    <typedef-decl name='troupe_part_t' type-id='type-id-345' id='type-id-575'/>
    <typedef-decl name='troupe_permit_fn' type-id='type-id-576' id='type-id-383'/>
    <typedef-decl name='troupe_policy_t' type-id='type-id-116' id='type-id-351'/>
    <typedef-decl name='troupe_port_t' type-id='type-id-577' id='type-id-578'/>
    <typedef-decl name='troupe_problem_t' type-id='type-id-346' id='type-id-279'/>
    <typedef-decl name='troupe_protocol_info_t' type-id='type-id-347' id='type-id-579'/>
    <typedef-decl name='troupe_protocol_options_t' type-id='type-id-348' id='type-id-580'/>
    <typedef-decl name='troupe_protocol_session_t' type-id='type-id-353' id='type-id-581'/>
    <typedef-decl name='troupe_protocol_t' type-id='type-id-582' id='type-id-583'/>
    <typedef-decl name='troupe_proxy_options_t' type-id='type-id-354' id='type-id-584'/>
    <typedef-decl name='troupe_proxy_stats_fn' type-id='type-id-585' id='type-id-586'/>
    <typedef-decl name='troupe_proxy_stats_t' type-id='type-id-357' id='type-id-587'/>
    <typedef-decl name='troupe_proxy_t' type-id='type-id-588' id='type-id-589'/>
    <typedef-decl name='troupe_published_t' type-id='type-id-359' id='type-id-590'/>
    <typedef-decl name='troupe_pubsub_ack_t' type-id='type-id-360' id='type-id-591'/>
    <typedef-decl name='troupe_pubsub_answer_t' type-id='type-id-117' id='type-id-592'/>
    <typedef-decl name='troupe_pubsub_stats_t' type-id='type-id-362' id='type-id-593'/>
    <typedef-decl name='troupe_receive_fn' type-id='type-id-161' id='type-id-594'/>
    <typedef-decl name='troupe_redis_options_t' type-id='type-id-363' id='type-id-595'/>
    <typedef-decl name='troupe_ref_t' type-id='type-id-364' id='type-id-178'/>
    <typedef-decl name='troupe_refuse_fn' type-id='type-id-596' id='type-id-352'/>
    <typedef-decl name='troupe_reply_fn' type-id='type-id-597' id='type-id-598'/>
    <typedef-decl name='troupe_reply_t' type-id='type-id-365' id='type-id-599'/>
    <typedef-decl name='troupe_request_t' type-id='type-id-367' id='type-id-600'/>
    <typedef-decl name='troupe_result_fn' type-id='type-id-601' id='type-id-602'/>
    <typedef-decl name='troupe_result_t' type-id='type-id-370' id='type-id-603'/>
    <typedef-decl name='troupe_route_t' type-id='type-id-118' id='type-id-373'/>
    <typedef-decl name='troupe_router_options_t' type-id='type-id-372' id='type-id-604'/>
    <typedef-decl name='troupe_routing_t' type-id='type-id-119' id='type-id-172'/>
    <typedef-decl name='troupe_send_options_t' type-id='type-id-377' id='type-id-605'/>
    <typedef-decl name='troupe_servant_t' type-id='type-id-378' id='type-id-606'/>
    <typedef-decl name='troupe_serve_options_t' type-id='type-id-381' id='type-id-607'/>
    <typedef-decl name='troupe_service_fn' type-id='type-id-608' id='type-id-609'/>
    <typedef-decl name='troupe_service_info_t' type-id='type-id-386' id='type-id-610'/>
    <typedef-decl name='troupe_service_t' type-id='type-id-385' id='type-id-611'/>
    <typedef-decl name='troupe_session_end_t' type-id='type-id-120' id='type-id-388'/>
    <typedef-decl name='troupe_session_info_t' type-id='type-id-387' id='type-id-612'/>
    <typedef-decl name='troupe_session_options_t' type-id='type-id-390' id='type-id-174'/>
    <typedef-decl name='troupe_session_visit_fn' type-id='type-id-613' id='type-id-614'/>
    <typedef-decl name='troupe_signal_kind_t' type-id='type-id-121' id='type-id-396'/>
    <typedef-decl name='troupe_signal_t' type-id='type-id-395' id='type-id-615'/>
    <typedef-decl name='troupe_slot_fn' type-id='type-id-616' id='type-id-617'/>
    <typedef-decl name='troupe_slot_t' type-id='type-id-618' id='type-id-619'/>
    <typedef-decl name='troupe_slow_client_t' type-id='type-id-123' id='type-id-392'/>
    <typedef-decl name='troupe_slow_node_t' type-id='type-id-124' id='type-id-421'/>
    <typedef-decl name='troupe_slow_t' type-id='type-id-122' id='type-id-405'/>
    <typedef-decl name='troupe_spawn_options_t' type-id='type-id-397' id='type-id-620'/>
    <typedef-decl name='troupe_split_policy_t' type-id='type-id-125' id='type-id-342'/>
    <typedef-decl name='troupe_spread_t' type-id='type-id-126' id='type-id-321'/>
    <typedef-decl name='troupe_stats_t' type-id='type-id-400' id='type-id-621'/>
    <typedef-decl name='troupe_string_list_t' type-id='type-id-402' id='type-id-341'/>
    <typedef-decl name='troupe_subscribe_options_t' type-id='type-id-404' id='type-id-622'/>
    <typedef-decl name='troupe_supervision_t' type-id='type-id-406' id='type-id-399'/>
    <typedef-decl name='troupe_text_t' type-id='type-id-408' id='type-id-167'/>
    <typedef-decl name='troupe_tls_client_options_t' type-id='type-id-409' id='type-id-623'/>
    <typedef-decl name='troupe_tls_identity_t' type-id='type-id-412' id='type-id-624'/>
    <typedef-decl name='troupe_tls_info_t' type-id='type-id-413' id='type-id-625'/>
    <typedef-decl name='troupe_tls_options_t' type-id='type-id-414' id='type-id-626'/>
    <typedef-decl name='troupe_tls_peer_t' type-id='type-id-417' id='type-id-627'/>
    <typedef-decl name='troupe_tls_verify_fn' type-id='type-id-628' id='type-id-411'/>
    <typedef-decl name='troupe_tls_verify_t' type-id='type-id-127' id='type-id-416'/>
    <typedef-decl name='troupe_tls_version_t' type-id='type-id-128' id='type-id-410'/>
    <typedef-decl name='troupe_topic_info_t' type-id='type-id-419' id='type-id-629'/>
    <typedef-decl name='troupe_topic_options_t' type-id='type-id-420' id='type-id-630'/>
    <typedef-decl name='troupe_topic_t' type-id='type-id-418' id='type-id-361'/>
    <typedef-decl name='troupe_topic_visit_fn' type-id='type-id-631' id='type-id-632'/>
    <typedef-decl name='troupe_traffic_t' type-id='type-id-422' id='type-id-633'/>
    <typedef-decl name='troupe_transport_t' type-id='type-id-129' id='type-id-391'/>
    <typedef-decl name='troupe_type_options_t' type-id='type-id-424' id='type-id-634'/>
    <typedef-decl name='troupe_type_t' type-id='type-id-423' id='type-id-224'/>
    <typedef-decl name='troupe_unsent_t' type-id='type-id-130' id='type-id-635'/>
    <typedef-decl name='troupe_usher_fn' type-id='type-id-636' id='type-id-322'/>
    <typedef-decl name='troupe_value_t' type-id='type-id-131' id='type-id-314'/>
    <typedef-decl name='troupe_verdict_t' type-id='type-id-132' id='type-id-637'/>
    <typedef-decl name='troupe_websocket_info_t' type-id='type-id-429' id='type-id-638'/>
    <typedef-decl name='troupe_websocket_options_t' type-id='type-id-430' id='type-id-639'/>
    <typedef-decl name='troupe_websocket_route_t' type-id='type-id-434' id='type-id-640'/>
    <typedef-decl name='troupe_weigh_fn' type-id='type-id-641' id='type-id-428'/>
    <typedef-decl name='troupe_work_fn' type-id='type-id-642' id='type-id-643'/>
    <typedef-decl name='uint16_t' type-id='type-id-436' id='type-id-192'/>
    <typedef-decl name='uint32_t' type-id='type-id-438' id='type-id-141'/>
    <typedef-decl name='uint64_t' type-id='type-id-439' id='type-id-138'/>
    <typedef-decl name='uint8_t' type-id='type-id-441' id='type-id-312'/>
    <typedef-decl name='uintptr_t' type-id='type-id-4' id='type-id-541'/>
    <array-type-def dimensions='1' type-id='type-id-138' size-in-bits='1024' id='type-id-318'>
      <subrange length='16' type-id='type-id-4' id='type-id-9'/>
    </array-type-def>
    <array-type-def dimensions='1' type-id='type-id-138' size-in-bits='1280' id='type-id-199'>
      <subrange length='20' type-id='type-id-4' id='type-id-644'/>
    </array-type-def>
    <array-type-def dimensions='1' type-id='type-id-138' size-in-bits='320' id='type-id-155'>
      <subrange length='5' type-id='type-id-4' id='type-id-23'/>
    </array-type-def>
    <array-type-def dimensions='1' type-id='type-id-138' size-in-bits='384' id='type-id-202'>
      <subrange length='6' type-id='type-id-4' id='type-id-645'/>
    </array-type-def>
    <array-type-def dimensions='1' type-id='type-id-138' size-in-bits='512' id='type-id-218'>
      <subrange length='8' type-id='type-id-4' id='type-id-646'/>
    </array-type-def>
    <union-decl name='__anonymous_union__' size-in-bits='4096' is-anonymous='yes' visibility='default' id='type-id-371'>
      <data-member access='public'>
        <var-decl name='align' type-id='type-id-158' visibility='default'/>
      </data-member>
      <data-member access='public'>
        <var-decl name='room' type-id='type-id-16' visibility='default'/>
      </data-member>
    </union-decl>
    <type-decl name='unnamed-enum-underlying-type-32' is-anonymous='yes' size-in-bits='32' alignment-in-bits='32' id='type-id-25'/>
    <type-decl name='unnamed-enum-underlying-type-64' is-anonymous='yes' size-in-bits='64' alignment-in-bits='64' id='type-id-41'/>
    <type-decl name='unsigned char' size-in-bits='8' id='type-id-440'/>
    <array-type-def dimensions='1' type-id='type-id-440' size-in-bits='128' id='type-id-205'>
      <subrange length='16' type-id='type-id-4' id='type-id-9'/>
    </array-type-def>
    <type-decl name='unsigned int' size-in-bits='32' id='type-id-437'/>
    <type-decl name='unsigned long int' size-in-bits='64' id='type-id-4'/>
    <type-decl name='unsigned short int' size-in-bits='16' id='type-id-435'/>
    <pointer-type-def type-id='type-id-647' size-in-bits='64' id='type-id-648'/>
    <pointer-type-def type-id='type-id-649' size-in-bits='64' id='type-id-650'/>
    <pointer-type-def type-id='type-id-651' size-in-bits='64' id='type-id-652'/>
    <pointer-type-def type-id='type-id-653' size-in-bits='64' id='type-id-465'/>
    <pointer-type-def type-id='type-id-654' size-in-bits='64' id='type-id-655'/>
    <pointer-type-def type-id='type-id-656' size-in-bits='64' id='type-id-657'/>
    <pointer-type-def type-id='type-id-658' size-in-bits='64' id='type-id-628'/>
    <pointer-type-def type-id='type-id-659' size-in-bits='64' id='type-id-631'/>
    <pointer-type-def type-id='type-id-660' size-in-bits='64' id='type-id-661'/>
    <pointer-type-def type-id='type-id-662' size-in-bits='64' id='type-id-259'/>
    <pointer-type-def type-id='type-id-663' size-in-bits='64' id='type-id-664'/>
    <pointer-type-def type-id='type-id-665' size-in-bits='64' id='type-id-666'/>
    <pointer-type-def type-id='type-id-667' size-in-bits='64' id='type-id-613'/>
    <pointer-type-def type-id='type-id-668' size-in-bits='64' id='type-id-576'/>
    <pointer-type-def type-id='type-id-2' size-in-bits='64' id='type-id-333'/>
    <qualified-type-def type-id='type-id-669' const='yes' id='type-id-670'/>
    <pointer-type-def type-id='type-id-670' size-in-bits='64' id='type-id-297'/>
    <qualified-type-def type-id='type-id-2' const='yes' id='type-id-671'/>
    <pointer-type-def type-id='type-id-671' size-in-bits='64' id='type-id-21'/>
    <pointer-type-def type-id='type-id-672' size-in-bits='64' id='type-id-673'/>
    <pointer-type-def type-id='type-id-674' size-in-bits='64' id='type-id-675'/>
    <pointer-type-def type-id='type-id-676' size-in-bits='64' id='type-id-677'/>
    <pointer-type-def type-id='type-id-678' size-in-bits='64' id='type-id-679'/>
    <pointer-type-def type-id='type-id-680' size-in-bits='64' id='type-id-681'/>
    <pointer-type-def type-id='type-id-682' size-in-bits='64' id='type-id-683'/>
    <pointer-type-def type-id='type-id-684' size-in-bits='64' id='type-id-685'/>
    <pointer-type-def type-id='type-id-686' size-in-bits='64' id='type-id-687'/>
    <pointer-type-def type-id='type-id-688' size-in-bits='64' id='type-id-689'/>
    <pointer-type-def type-id='type-id-690' size-in-bits='64' id='type-id-691'/>
    <pointer-type-def type-id='type-id-692' size-in-bits='64' id='type-id-693'/>
    <pointer-type-def type-id='type-id-694' size-in-bits='64' id='type-id-695'/>
    <pointer-type-def type-id='type-id-696' size-in-bits='64' id='type-id-697'/>
    <pointer-type-def type-id='type-id-698' size-in-bits='64' id='type-id-699'/>
    <pointer-type-def type-id='type-id-700' size-in-bits='64' id='type-id-701'/>
    <pointer-type-def type-id='type-id-702' size-in-bits='64' id='type-id-703'/>
    <pointer-type-def type-id='type-id-704' size-in-bits='64' id='type-id-705'/>
    <pointer-type-def type-id='type-id-706' size-in-bits='64' id='type-id-707'/>
    <qualified-type-def type-id='type-id-21' const='yes' id='type-id-708'/>
    <pointer-type-def type-id='type-id-708' size-in-bits='64' id='type-id-403'/>
    <qualified-type-def type-id='type-id-709' const='yes' id='type-id-710'/>
    <pointer-type-def type-id='type-id-710' size-in-bits='64' id='type-id-298'/>
    <qualified-type-def type-id='type-id-711' const='yes' id='type-id-712'/>
    <pointer-type-def type-id='type-id-712' size-in-bits='64' id='type-id-713'/>
    <qualified-type-def type-id='type-id-443' const='yes' id='type-id-714'/>
    <pointer-type-def type-id='type-id-714' size-in-bits='64' id='type-id-715'/>
    <qualified-type-def type-id='type-id-444' const='yes' id='type-id-716'/>
    <pointer-type-def type-id='type-id-716' size-in-bits='64' id='type-id-717'/>
    <qualified-type-def type-id='type-id-446' const='yes' id='type-id-718'/>
    <pointer-type-def type-id='type-id-718' size-in-bits='64' id='type-id-719'/>
    <qualified-type-def type-id='type-id-450' const='yes' id='type-id-720'/>
    <pointer-type-def type-id='type-id-720' size-in-bits='64' id='type-id-721'/>
    <qualified-type-def type-id='type-id-455' const='yes' id='type-id-722'/>
    <pointer-type-def type-id='type-id-722' size-in-bits='64' id='type-id-374'/>
    <qualified-type-def type-id='type-id-460' const='yes' id='type-id-723'/>
    <pointer-type-def type-id='type-id-723' size-in-bits='64' id='type-id-169'/>
    <qualified-type-def type-id='type-id-459' const='yes' id='type-id-724'/>
    <pointer-type-def type-id='type-id-724' size-in-bits='64' id='type-id-369'/>
    <qualified-type-def type-id='type-id-461' const='yes' id='type-id-725'/>
    <pointer-type-def type-id='type-id-725' size-in-bits='64' id='type-id-726'/>
    <qualified-type-def type-id='type-id-467' const='yes' id='type-id-727'/>
    <pointer-type-def type-id='type-id-727' size-in-bits='64' id='type-id-728'/>
    <pointer-type-def type-id='type-id-729' size-in-bits='64' id='type-id-730'/>
    <qualified-type-def type-id='type-id-470' const='yes' id='type-id-731'/>
    <pointer-type-def type-id='type-id-731' size-in-bits='64' id='type-id-732'/>
    <qualified-type-def type-id='type-id-471' const='yes' id='type-id-733'/>
    <pointer-type-def type-id='type-id-733' size-in-bits='64' id='type-id-734'/>
    <qualified-type-def type-id='type-id-472' const='yes' id='type-id-735'/>
    <pointer-type-def type-id='type-id-735' size-in-bits='64' id='type-id-736'/>
    <qualified-type-def type-id='type-id-474' const='yes' id='type-id-737'/>
    <pointer-type-def type-id='type-id-737' size-in-bits='64' id='type-id-738'/>
    <qualified-type-def type-id='type-id-484' const='yes' id='type-id-739'/>
    <pointer-type-def type-id='type-id-739' size-in-bits='64' id='type-id-740'/>
    <qualified-type-def type-id='type-id-485' const='yes' id='type-id-741'/>
    <pointer-type-def type-id='type-id-741' size-in-bits='64' id='type-id-358'/>
    <qualified-type-def type-id='type-id-488' const='yes' id='type-id-742'/>
    <pointer-type-def type-id='type-id-742' size-in-bits='64' id='type-id-743'/>
    <qualified-type-def type-id='type-id-489' const='yes' id='type-id-744'/>
    <pointer-type-def type-id='type-id-744' size-in-bits='64' id='type-id-745'/>
    <qualified-type-def type-id='type-id-490' const='yes' id='type-id-746'/>
    <pointer-type-def type-id='type-id-746' size-in-bits='64' id='type-id-212'/>
    <qualified-type-def type-id='type-id-497' const='yes' id='type-id-747'/>
    <pointer-type-def type-id='type-id-747' size-in-bits='64' id='type-id-748'/>
    <qualified-type-def type-id='type-id-210' const='yes' id='type-id-749'/>
    <pointer-type-def type-id='type-id-749' size-in-bits='64' id='type-id-295'/>
    <qualified-type-def type-id='type-id-500' const='yes' id='type-id-750'/>
    <pointer-type-def type-id='type-id-750' size-in-bits='64' id='type-id-751'/>
    <qualified-type-def type-id='type-id-502' const='yes' id='type-id-752'/>
    <pointer-type-def type-id='type-id-752' size-in-bits='64' id='type-id-168'/>
    <qualified-type-def type-id='type-id-504' const='yes' id='type-id-753'/>
    <pointer-type-def type-id='type-id-753' size-in-bits='64' id='type-id-754'/>
    <qualified-type-def type-id='type-id-505' const='yes' id='type-id-755'/>
    <pointer-type-def type-id='type-id-755' size-in-bits='64' id='type-id-756'/>
    <qualified-type-def type-id='type-id-507' const='yes' id='type-id-757'/>
    <pointer-type-def type-id='type-id-757' size-in-bits='64' id='type-id-432'/>
    <qualified-type-def type-id='type-id-509' const='yes' id='type-id-758'/>
    <pointer-type-def type-id='type-id-758' size-in-bits='64' id='type-id-285'/>
    <pointer-type-def type-id='type-id-759' size-in-bits='64' id='type-id-760'/>
    <qualified-type-def type-id='type-id-511' const='yes' id='type-id-761'/>
    <pointer-type-def type-id='type-id-761' size-in-bits='64' id='type-id-252'/>
    <qualified-type-def type-id='type-id-514' const='yes' id='type-id-762'/>
    <pointer-type-def type-id='type-id-762' size-in-bits='64' id='type-id-763'/>
    <qualified-type-def type-id='type-id-515' const='yes' id='type-id-764'/>
    <pointer-type-def type-id='type-id-764' size-in-bits='64' id='type-id-765'/>
    <qualified-type-def type-id='type-id-517' const='yes' id='type-id-766'/>
    <pointer-type-def type-id='type-id-766' size-in-bits='64' id='type-id-767'/>
    <qualified-type-def type-id='type-id-521' const='yes' id='type-id-768'/>
    <pointer-type-def type-id='type-id-768' size-in-bits='64' id='type-id-769'/>
    <qualified-type-def type-id='type-id-522' const='yes' id='type-id-770'/>
    <pointer-type-def type-id='type-id-770' size-in-bits='64' id='type-id-253'/>
    <qualified-type-def type-id='type-id-523' const='yes' id='type-id-771'/>
    <pointer-type-def type-id='type-id-771' size-in-bits='64' id='type-id-269'/>
    <qualified-type-def type-id='type-id-524' const='yes' id='type-id-772'/>
    <pointer-type-def type-id='type-id-772' size-in-bits='64' id='type-id-266'/>
    <qualified-type-def type-id='type-id-527' const='yes' id='type-id-773'/>
    <pointer-type-def type-id='type-id-773' size-in-bits='64' id='type-id-774'/>
    <qualified-type-def type-id='type-id-528' const='yes' id='type-id-775'/>
    <pointer-type-def type-id='type-id-775' size-in-bits='64' id='type-id-776'/>
    <pointer-type-def type-id='type-id-777' size-in-bits='64' id='type-id-778'/>
    <qualified-type-def type-id='type-id-531' const='yes' id='type-id-779'/>
    <pointer-type-def type-id='type-id-779' size-in-bits='64' id='type-id-780'/>
    <qualified-type-def type-id='type-id-532' const='yes' id='type-id-781'/>
    <pointer-type-def type-id='type-id-781' size-in-bits='64' id='type-id-782'/>
    <pointer-type-def type-id='type-id-783' size-in-bits='64' id='type-id-784'/>
    <qualified-type-def type-id='type-id-535' const='yes' id='type-id-785'/>
    <pointer-type-def type-id='type-id-785' size-in-bits='64' id='type-id-786'/>
    <qualified-type-def type-id='type-id-536' const='yes' id='type-id-787'/>
    <pointer-type-def type-id='type-id-787' size-in-bits='64' id='type-id-788'/>
    <qualified-type-def type-id='type-id-538' const='yes' id='type-id-789'/>
    <pointer-type-def type-id='type-id-789' size-in-bits='64' id='type-id-284'/>
    <pointer-type-def type-id='type-id-790' size-in-bits='64' id='type-id-791'/>
    <qualified-type-def type-id='type-id-540' const='yes' id='type-id-792'/>
    <pointer-type-def type-id='type-id-792' size-in-bits='64' id='type-id-793'/>
    <qualified-type-def type-id='type-id-233' const='yes' id='type-id-794'/>
    <pointer-type-def type-id='type-id-794' size-in-bits='64' id='type-id-795'/>
    <qualified-type-def type-id='type-id-543' const='yes' id='type-id-796'/>
    <pointer-type-def type-id='type-id-796' size-in-bits='64' id='type-id-797'/>
    <qualified-type-def type-id='type-id-545' const='yes' id='type-id-798'/>
    <pointer-type-def type-id='type-id-798' size-in-bits='64' id='type-id-799'/>
    <qualified-type-def type-id='type-id-546' const='yes' id='type-id-800'/>
    <pointer-type-def type-id='type-id-800' size-in-bits='64' id='type-id-801'/>
    <qualified-type-def type-id='type-id-547' const='yes' id='type-id-802'/>
    <pointer-type-def type-id='type-id-802' size-in-bits='64' id='type-id-355'/>
    <qualified-type-def type-id='type-id-303' const='yes' id='type-id-803'/>
    <pointer-type-def type-id='type-id-803' size-in-bits='64' id='type-id-315'/>
    <qualified-type-def type-id='type-id-548' const='yes' id='type-id-804'/>
    <pointer-type-def type-id='type-id-804' size-in-bits='64' id='type-id-308'/>
    <qualified-type-def type-id='type-id-549' const='yes' id='type-id-805'/>
    <pointer-type-def type-id='type-id-805' size-in-bits='64' id='type-id-316'/>
    <qualified-type-def type-id='type-id-550' const='yes' id='type-id-806'/>
    <pointer-type-def type-id='type-id-806' size-in-bits='64' id='type-id-304'/>
    <qualified-type-def type-id='type-id-551' const='yes' id='type-id-807'/>
    <pointer-type-def type-id='type-id-807' size-in-bits='64' id='type-id-216'/>
    <qualified-type-def type-id='type-id-216' const='yes' id='type-id-808'/>
    <pointer-type-def type-id='type-id-808' size-in-bits='64' id='type-id-181'/>
    <qualified-type-def type-id='type-id-310' const='yes' id='type-id-809'/>
    <pointer-type-def type-id='type-id-809' size-in-bits='64' id='type-id-311'/>
    <qualified-type-def type-id='type-id-553' const='yes' id='type-id-810'/>
    <pointer-type-def type-id='type-id-810' size-in-bits='64' id='type-id-811'/>
    <qualified-type-def type-id='type-id-187' const='yes' id='type-id-812'/>
    <pointer-type-def type-id='type-id-812' size-in-bits='64' id='type-id-813'/>
    <qualified-type-def type-id='type-id-556' const='yes' id='type-id-814'/>
    <pointer-type-def type-id='type-id-814' size-in-bits='64' id='type-id-328'/>
    <qualified-type-def type-id='type-id-558' const='yes' id='type-id-815'/>
    <pointer-type-def type-id='type-id-815' size-in-bits='64' id='type-id-816'/>
    <qualified-type-def type-id='type-id-331' const='yes' id='type-id-817'/>
    <pointer-type-def type-id='type-id-817' size-in-bits='64' id='type-id-818'/>
    <qualified-type-def type-id='type-id-366' const='yes' id='type-id-819'/>
    <pointer-type-def type-id='type-id-819' size-in-bits='64' id='type-id-296'/>
    <pointer-type-def type-id='type-id-820' size-in-bits='64' id='type-id-821'/>
    <qualified-type-def type-id='type-id-563' const='yes' id='type-id-822'/>
    <pointer-type-def type-id='type-id-822' size-in-bits='64' id='type-id-379'/>
    <qualified-type-def type-id='type-id-566' const='yes' id='type-id-823'/>
    <pointer-type-def type-id='type-id-823' size-in-bits='64' id='type-id-824'/>
    <qualified-type-def type-id='type-id-567' const='yes' id='type-id-825'/>
    <pointer-type-def type-id='type-id-825' size-in-bits='64' id='type-id-195'/>
    <pointer-type-def type-id='type-id-826' size-in-bits='64' id='type-id-827'/>
    <qualified-type-def type-id='type-id-568' const='yes' id='type-id-828'/>
    <pointer-type-def type-id='type-id-828' size-in-bits='64' id='type-id-215'/>
    <qualified-type-def type-id='type-id-569' const='yes' id='type-id-829'/>
    <pointer-type-def type-id='type-id-829' size-in-bits='64' id='type-id-830'/>
    <pointer-type-def type-id='type-id-831' size-in-bits='64' id='type-id-832'/>
    <qualified-type-def type-id='type-id-573' const='yes' id='type-id-833'/>
    <pointer-type-def type-id='type-id-833' size-in-bits='64' id='type-id-834'/>
    <qualified-type-def type-id='type-id-575' const='yes' id='type-id-835'/>
    <pointer-type-def type-id='type-id-835' size-in-bits='64' id='type-id-836'/>
    <qualified-type-def type-id='type-id-582' const='yes' id='type-id-837'/>
    <pointer-type-def type-id='type-id-837' size-in-bits='64' id='type-id-323'/>
    <qualified-type-def type-id='type-id-580' const='yes' id='type-id-838'/>
    <pointer-type-def type-id='type-id-838' size-in-bits='64' id='type-id-839'/>
    <qualified-type-def type-id='type-id-583' const='yes' id='type-id-840'/>
    <pointer-type-def type-id='type-id-840' size-in-bits='64' id='type-id-294'/>
    <qualified-type-def type-id='type-id-584' const='yes' id='type-id-841'/>
    <pointer-type-def type-id='type-id-841' size-in-bits='64' id='type-id-842'/>
    <qualified-type-def type-id='type-id-587' const='yes' id='type-id-843'/>
    <pointer-type-def type-id='type-id-843' size-in-bits='64' id='type-id-844'/>
    <qualified-type-def type-id='type-id-595' const='yes' id='type-id-845'/>
    <pointer-type-def type-id='type-id-845' size-in-bits='64' id='type-id-846'/>
    <qualified-type-def type-id='type-id-178' const='yes' id='type-id-847'/>
    <pointer-type-def type-id='type-id-847' size-in-bits='64' id='type-id-375'/>
    <qualified-type-def type-id='type-id-599' const='yes' id='type-id-848'/>
    <pointer-type-def type-id='type-id-848' size-in-bits='64' id='type-id-849'/>
    <qualified-type-def type-id='type-id-600' const='yes' id='type-id-850'/>
    <pointer-type-def type-id='type-id-850' size-in-bits='64' id='type-id-851'/>
    <qualified-type-def type-id='type-id-603' const='yes' id='type-id-852'/>
    <pointer-type-def type-id='type-id-852' size-in-bits='64' id='type-id-853'/>
    <qualified-type-def type-id='type-id-604' const='yes' id='type-id-854'/>
    <pointer-type-def type-id='type-id-854' size-in-bits='64' id='type-id-855'/>
    <qualified-type-def type-id='type-id-605' const='yes' id='type-id-856'/>
    <pointer-type-def type-id='type-id-856' size-in-bits='64' id='type-id-857'/>
    <qualified-type-def type-id='type-id-606' const='yes' id='type-id-858'/>
    <pointer-type-def type-id='type-id-858' size-in-bits='64' id='type-id-859'/>
    <qualified-type-def type-id='type-id-607' const='yes' id='type-id-860'/>
    <pointer-type-def type-id='type-id-860' size-in-bits='64' id='type-id-861'/>
    <qualified-type-def type-id='type-id-610' const='yes' id='type-id-862'/>
    <pointer-type-def type-id='type-id-862' size-in-bits='64' id='type-id-863'/>
    <qualified-type-def type-id='type-id-611' const='yes' id='type-id-864'/>
    <pointer-type-def type-id='type-id-864' size-in-bits='64' id='type-id-194'/>
    <qualified-type-def type-id='type-id-194' const='yes' id='type-id-865'/>
    <pointer-type-def type-id='type-id-865' size-in-bits='64' id='type-id-182'/>
    <qualified-type-def type-id='type-id-612' const='yes' id='type-id-866'/>
    <pointer-type-def type-id='type-id-866' size-in-bits='64' id='type-id-867'/>
    <qualified-type-def type-id='type-id-615' const='yes' id='type-id-868'/>
    <pointer-type-def type-id='type-id-868' size-in-bits='64' id='type-id-869'/>
    <qualified-type-def type-id='type-id-620' const='yes' id='type-id-870'/>
    <pointer-type-def type-id='type-id-870' size-in-bits='64' id='type-id-384'/>
    <qualified-type-def type-id='type-id-622' const='yes' id='type-id-871'/>
    <pointer-type-def type-id='type-id-871' size-in-bits='64' id='type-id-872'/>
    <qualified-type-def type-id='type-id-167' const='yes' id='type-id-873'/>
    <pointer-type-def type-id='type-id-873' size-in-bits='64' id='type-id-288'/>
    <qualified-type-def type-id='type-id-409' const='yes' id='type-id-874'/>
    <pointer-type-def type-id='type-id-874' size-in-bits='64' id='type-id-356'/>
    <qualified-type-def type-id='type-id-623' const='yes' id='type-id-875'/>
    <pointer-type-def type-id='type-id-875' size-in-bits='64' id='type-id-175'/>
    <qualified-type-def type-id='type-id-624' const='yes' id='type-id-876'/>
    <pointer-type-def type-id='type-id-876' size-in-bits='64' id='type-id-415'/>
    <qualified-type-def type-id='type-id-625' const='yes' id='type-id-877'/>
    <pointer-type-def type-id='type-id-877' size-in-bits='64' id='type-id-209'/>
    <qualified-type-def type-id='type-id-626' const='yes' id='type-id-878'/>
    <pointer-type-def type-id='type-id-878' size-in-bits='64' id='type-id-320'/>
    <qualified-type-def type-id='type-id-627' const='yes' id='type-id-879'/>
    <pointer-type-def type-id='type-id-879' size-in-bits='64' id='type-id-880'/>
    <qualified-type-def type-id='type-id-629' const='yes' id='type-id-881'/>
    <pointer-type-def type-id='type-id-881' size-in-bits='64' id='type-id-882'/>
    <qualified-type-def type-id='type-id-630' const='yes' id='type-id-883'/>
    <pointer-type-def type-id='type-id-883' size-in-bits='64' id='type-id-884'/>
    <qualified-type-def type-id='type-id-634' const='yes' id='type-id-885'/>
    <pointer-type-def type-id='type-id-885' size-in-bits='64' id='type-id-886'/>
    <qualified-type-def type-id='type-id-430' const='yes' id='type-id-887'/>
    <pointer-type-def type-id='type-id-887' size-in-bits='64' id='type-id-394'/>
    <qualified-type-def type-id='type-id-640' const='yes' id='type-id-888'/>
    <pointer-type-def type-id='type-id-888' size-in-bits='64' id='type-id-431'/>
    <qualified-type-def type-id='type-id-192' const='yes' id='type-id-889'/>
    <pointer-type-def type-id='type-id-889' size-in-bits='64' id='type-id-305'/>
    <pointer-type-def type-id='type-id-890' size-in-bits='64' id='type-id-891'/>
    <pointer-type-def type-id='type-id-892' size-in-bits='64' id='type-id-893'/>
    <pointer-type-def type-id='type-id-135' size-in-bits='64' id='type-id-894'/>
    <pointer-type-def type-id='type-id-443' size-in-bits='64' id='type-id-282'/>
    <pointer-type-def type-id='type-id-444' size-in-bits='64' id='type-id-895'/>
    <pointer-type-def type-id='type-id-445' size-in-bits='64' id='type-id-896'/>
    <pointer-type-def type-id='type-id-446' size-in-bits='64' id='type-id-897'/>
    <pointer-type-def type-id='type-id-448' size-in-bits='64' id='type-id-898'/>
    <pointer-type-def type-id='type-id-898' size-in-bits='64' id='type-id-899'/>
    <pointer-type-def type-id='type-id-142' size-in-bits='64' id='type-id-270'/>
    <pointer-type-def type-id='type-id-449' size-in-bits='64' id='type-id-900'/>
    <pointer-type-def type-id='type-id-148' size-in-bits='64' id='type-id-901'/>
    <pointer-type-def type-id='type-id-450' size-in-bits='64' id='type-id-902'/>
    <pointer-type-def type-id='type-id-451' size-in-bits='64' id='type-id-903'/>
    <pointer-type-def type-id='type-id-452' size-in-bits='64' id='type-id-904'/>
    <pointer-type-def type-id='type-id-146' size-in-bits='64' id='type-id-905'/>
    <pointer-type-def type-id='type-id-453' size-in-bits='64' id='type-id-906'/>
    <pointer-type-def type-id='type-id-906' size-in-bits='64' id='type-id-907'/>
    <pointer-type-def type-id='type-id-338' size-in-bits='64' id='type-id-908'/>
    <pointer-type-def type-id='type-id-455' size-in-bits='64' id='type-id-909'/>
    <pointer-type-def type-id='type-id-457' size-in-bits='64' id='type-id-910'/>
    <pointer-type-def type-id='type-id-911' size-in-bits='64' id='type-id-912'/>
    <pointer-type-def type-id='type-id-910' size-in-bits='64' id='type-id-913'/>
    <pointer-type-def type-id='type-id-458' size-in-bits='64' id='type-id-914'/>
    <pointer-type-def type-id='type-id-459' size-in-bits='64' id='type-id-915'/>
    <pointer-type-def type-id='type-id-461' size-in-bits='64' id='type-id-916'/>
    <pointer-type-def type-id='type-id-917' size-in-bits='64' id='type-id-918'/>
    <pointer-type-def type-id='type-id-463' size-in-bits='64' id='type-id-919'/>
    <pointer-type-def type-id='type-id-464' size-in-bits='64' id='type-id-920'/>
    <pointer-type-def type-id='type-id-213' size-in-bits='64' id='type-id-921'/>
    <pointer-type-def type-id='type-id-466' size-in-bits='64' id='type-id-922'/>
    <pointer-type-def type-id='type-id-211' size-in-bits='64' id='type-id-923'/>
    <pointer-type-def type-id='type-id-467' size-in-bits='64' id='type-id-924'/>
    <pointer-type-def type-id='type-id-468' size-in-bits='64' id='type-id-925'/>
    <pointer-type-def type-id='type-id-470' size-in-bits='64' id='type-id-926'/>
    <pointer-type-def type-id='type-id-926' size-in-bits='64' id='type-id-927'/>
    <pointer-type-def type-id='type-id-471' size-in-bits='64' id='type-id-928'/>
    <pointer-type-def type-id='type-id-472' size-in-bits='64' id='type-id-929'/>
    <pointer-type-def type-id='type-id-473' size-in-bits='64' id='type-id-930'/>
    <pointer-type-def type-id='type-id-177' size-in-bits='64' id='type-id-931'/>
    <pointer-type-def type-id='type-id-474' size-in-bits='64' id='type-id-932'/>
    <pointer-type-def type-id='type-id-932' size-in-bits='64' id='type-id-933'/>
    <pointer-type-def type-id='type-id-179' size-in-bits='64' id='type-id-934'/>
    <pointer-type-def type-id='type-id-426' size-in-bits='64' id='type-id-935'/>
    <pointer-type-def type-id='type-id-241' size-in-bits='64' id='type-id-936'/>
    <pointer-type-def type-id='type-id-407' size-in-bits='64' id='type-id-937'/>
    <pointer-type-def type-id='type-id-477' size-in-bits='64' id='type-id-938'/>
    <pointer-type-def type-id='type-id-478' size-in-bits='64' id='type-id-939'/>
    <pointer-type-def type-id='type-id-479' size-in-bits='64' id='type-id-940'/>
    <pointer-type-def type-id='type-id-380' size-in-bits='64' id='type-id-941'/>
    <pointer-type-def type-id='type-id-481' size-in-bits='64' id='type-id-942'/>
    <pointer-type-def type-id='type-id-425' size-in-bits='64' id='type-id-943'/>
    <pointer-type-def type-id='type-id-339' size-in-bits='64' id='type-id-944'/>
    <pointer-type-def type-id='type-id-484' size-in-bits='64' id='type-id-945'/>
    <pointer-type-def type-id='type-id-190' size-in-bits='64' id='type-id-946'/>
    <pointer-type-def type-id='type-id-485' size-in-bits='64' id='type-id-947'/>
    <pointer-type-def type-id='type-id-486' size-in-bits='64' id='type-id-948'/>
    <pointer-type-def type-id='type-id-487' size-in-bits='64' id='type-id-949'/>
    <pointer-type-def type-id='type-id-488' size-in-bits='64' id='type-id-950'/>
    <pointer-type-def type-id='type-id-489' size-in-bits='64' id='type-id-951'/>
    <pointer-type-def type-id='type-id-490' size-in-bits='64' id='type-id-952'/>
    <pointer-type-def type-id='type-id-401' size-in-bits='64' id='type-id-953'/>
    <pointer-type-def type-id='type-id-491' size-in-bits='64' id='type-id-954'/>
    <pointer-type-def type-id='type-id-206' size-in-bits='64' id='type-id-955'/>
    <pointer-type-def type-id='type-id-493' size-in-bits='64' id='type-id-956'/>
    <pointer-type-def type-id='type-id-207' size-in-bits='64' id='type-id-957'/>
    <pointer-type-def type-id='type-id-389' size-in-bits='64' id='type-id-958'/>
    <pointer-type-def type-id='type-id-204' size-in-bits='64' id='type-id-959'/>
    <pointer-type-def type-id='type-id-140' size-in-bits='64' id='type-id-960'/>
    <pointer-type-def type-id='type-id-427' size-in-bits='64' id='type-id-961'/>
    <pointer-type-def type-id='type-id-495' size-in-bits='64' id='type-id-962'/>
    <pointer-type-def type-id='type-id-188' size-in-bits='64' id='type-id-963'/>
    <pointer-type-def type-id='type-id-497' size-in-bits='64' id='type-id-964'/>
    <pointer-type-def type-id='type-id-214' size-in-bits='64' id='type-id-965'/>
    <pointer-type-def type-id='type-id-499' size-in-bits='64' id='type-id-966'/>
    <pointer-type-def type-id='type-id-500' size-in-bits='64' id='type-id-967'/>
    <pointer-type-def type-id='type-id-376' size-in-bits='64' id='type-id-968'/>
    <pointer-type-def type-id='type-id-502' size-in-bits='64' id='type-id-969'/>
    <pointer-type-def type-id='type-id-393' size-in-bits='64' id='type-id-970'/>
    <pointer-type-def type-id='type-id-222' size-in-bits='64' id='type-id-971'/>
    <pointer-type-def type-id='type-id-503' size-in-bits='64' id='type-id-972'/>
    <pointer-type-def type-id='type-id-504' size-in-bits='64' id='type-id-973'/>
    <pointer-type-def type-id='type-id-223' size-in-bits='64' id='type-id-974'/>
    <pointer-type-def type-id='type-id-505' size-in-bits='64' id='type-id-975'/>
    <pointer-type-def type-id='type-id-506' size-in-bits='64' id='type-id-976'/>
    <pointer-type-def type-id='type-id-507' size-in-bits='64' id='type-id-977'/>
    <pointer-type-def type-id='type-id-509' size-in-bits='64' id='type-id-978'/>
    <pointer-type-def type-id='type-id-231' size-in-bits='64' id='type-id-979'/>
    <pointer-type-def type-id='type-id-511' size-in-bits='64' id='type-id-980'/>
    <pointer-type-def type-id='type-id-513' size-in-bits='64' id='type-id-981'/>
    <pointer-type-def type-id='type-id-514' size-in-bits='64' id='type-id-982'/>
    <pointer-type-def type-id='type-id-236' size-in-bits='64' id='type-id-983'/>
    <pointer-type-def type-id='type-id-515' size-in-bits='64' id='type-id-984'/>
    <pointer-type-def type-id='type-id-516' size-in-bits='64' id='type-id-985'/>
    <pointer-type-def type-id='type-id-517' size-in-bits='64' id='type-id-986'/>
    <pointer-type-def type-id='type-id-239' size-in-bits='64' id='type-id-987'/>
    <pointer-type-def type-id='type-id-519' size-in-bits='64' id='type-id-988'/>
    <pointer-type-def type-id='type-id-988' size-in-bits='64' id='type-id-989'/>
    <pointer-type-def type-id='type-id-234' size-in-bits='64' id='type-id-990'/>
    <pointer-type-def type-id='type-id-520' size-in-bits='64' id='type-id-991'/>
    <pointer-type-def type-id='type-id-246' size-in-bits='64' id='type-id-992'/>
    <pointer-type-def type-id='type-id-521' size-in-bits='64' id='type-id-993'/>
    <pointer-type-def type-id='type-id-993' size-in-bits='64' id='type-id-994'/>
    <pointer-type-def type-id='type-id-522' size-in-bits='64' id='type-id-995'/>
    <pointer-type-def type-id='type-id-523' size-in-bits='64' id='type-id-996'/>
    <pointer-type-def type-id='type-id-524' size-in-bits='64' id='type-id-997'/>
    <pointer-type-def type-id='type-id-525' size-in-bits='64' id='type-id-998'/>
    <pointer-type-def type-id='type-id-267' size-in-bits='64' id='type-id-999'/>
    <pointer-type-def type-id='type-id-526' size-in-bits='64' id='type-id-1000'/>
    <pointer-type-def type-id='type-id-268' size-in-bits='64' id='type-id-1001'/>
    <pointer-type-def type-id='type-id-274' size-in-bits='64' id='type-id-1002'/>
    <pointer-type-def type-id='type-id-263' size-in-bits='64' id='type-id-1003'/>
    <pointer-type-def type-id='type-id-527' size-in-bits='64' id='type-id-1004'/>
    <pointer-type-def type-id='type-id-278' size-in-bits='64' id='type-id-1005'/>
    <pointer-type-def type-id='type-id-237' size-in-bits='64' id='type-id-1006'/>
    <pointer-type-def type-id='type-id-528' size-in-bits='64' id='type-id-1007'/>
    <pointer-type-def type-id='type-id-529' size-in-bits='64' id='type-id-1008'/>
    <pointer-type-def type-id='type-id-273' size-in-bits='64' id='type-id-1009'/>
    <pointer-type-def type-id='type-id-531' size-in-bits='64' id='type-id-1010'/>
    <pointer-type-def type-id='type-id-1010' size-in-bits='64' id='type-id-1011'/>
    <pointer-type-def type-id='type-id-532' size-in-bits='64' id='type-id-1012'/>
    <pointer-type-def type-id='type-id-534' size-in-bits='64' id='type-id-1013'/>
    <pointer-type-def type-id='type-id-535' size-in-bits='64' id='type-id-1014'/>
    <pointer-type-def type-id='type-id-536' size-in-bits='64' id='type-id-1015'/>
    <pointer-type-def type-id='type-id-1016' size-in-bits='64' id='type-id-1017'/>
    <pointer-type-def type-id='type-id-537' size-in-bits='64' id='type-id-1018'/>
    <pointer-type-def type-id='type-id-538' size-in-bits='64' id='type-id-1019'/>
    <pointer-type-def type-id='type-id-540' size-in-bits='64' id='type-id-283'/>
    <pointer-type-def type-id='type-id-1020' size-in-bits='64' id='type-id-1021'/>
    <pointer-type-def type-id='type-id-283' size-in-bits='64' id='type-id-1022'/>
    <pointer-type-def type-id='type-id-290' size-in-bits='64' id='type-id-1023'/>
    <pointer-type-def type-id='type-id-233' size-in-bits='64' id='type-id-1024'/>
    <pointer-type-def type-id='type-id-542' size-in-bits='64' id='type-id-1025'/>
    <pointer-type-def type-id='type-id-543' size-in-bits='64' id='type-id-1026'/>
    <pointer-type-def type-id='type-id-545' size-in-bits='64' id='type-id-1027'/>
    <pointer-type-def type-id='type-id-1027' size-in-bits='64' id='type-id-1028'/>
    <pointer-type-def type-id='type-id-546' size-in-bits='64' id='type-id-1029'/>
    <pointer-type-def type-id='type-id-382' size-in-bits='64' id='type-id-1030'/>
    <pointer-type-def type-id='type-id-547' size-in-bits='64' id='type-id-1031'/>
    <pointer-type-def type-id='type-id-349' size-in-bits='64' id='type-id-1032'/>
    <pointer-type-def type-id='type-id-350' size-in-bits='64' id='type-id-1033'/>
    <pointer-type-def type-id='type-id-548' size-in-bits='64' id='type-id-1034'/>
    <pointer-type-def type-id='type-id-549' size-in-bits='64' id='type-id-1035'/>
    <pointer-type-def type-id='type-id-550' size-in-bits='64' id='type-id-1036'/>
    <pointer-type-def type-id='type-id-551' size-in-bits='64' id='type-id-1037'/>
    <pointer-type-def type-id='type-id-310' size-in-bits='64' id='type-id-1038'/>
    <pointer-type-def type-id='type-id-553' size-in-bits='64' id='type-id-1039'/>
    <pointer-type-def type-id='type-id-1039' size-in-bits='64' id='type-id-1040'/>
    <pointer-type-def type-id='type-id-554' size-in-bits='64' id='type-id-1041'/>
    <pointer-type-def type-id='type-id-555' size-in-bits='64' id='type-id-1042'/>
    <pointer-type-def type-id='type-id-187' size-in-bits='64' id='type-id-1043'/>
    <pointer-type-def type-id='type-id-556' size-in-bits='64' id='type-id-1044'/>
    <pointer-type-def type-id='type-id-343' size-in-bits='64' id='type-id-1045'/>
    <pointer-type-def type-id='type-id-326' size-in-bits='64' id='type-id-1046'/>
    <pointer-type-def type-id='type-id-558' size-in-bits='64' id='type-id-1047'/>
    <pointer-type-def type-id='type-id-327' size-in-bits='64' id='type-id-1048'/>
    <pointer-type-def type-id='type-id-559' size-in-bits='64' id='type-id-1049'/>
    <pointer-type-def type-id='type-id-560' size-in-bits='64' id='type-id-1050'/>
    <pointer-type-def type-id='type-id-561' size-in-bits='64' id='type-id-1051'/>
    <pointer-type-def type-id='type-id-331' size-in-bits='64' id='type-id-1052'/>
    <pointer-type-def type-id='type-id-280' size-in-bits='64' id='type-id-1053'/>
    <pointer-type-def type-id='type-id-366' size-in-bits='64' id='type-id-1054'/>
    <pointer-type-def type-id='type-id-563' size-in-bits='64' id='type-id-1055'/>
    <pointer-type-def type-id='type-id-565' size-in-bits='64' id='type-id-1056'/>
    <pointer-type-def type-id='type-id-566' size-in-bits='64' id='type-id-1057'/>
    <pointer-type-def type-id='type-id-567' size-in-bits='64' id='type-id-1058'/>
    <pointer-type-def type-id='type-id-568' size-in-bits='64' id='type-id-1059'/>
    <pointer-type-def type-id='type-id-569' size-in-bits='64' id='type-id-1060'/>
    <pointer-type-def type-id='type-id-344' size-in-bits='64' id='type-id-1061'/>
    <pointer-type-def type-id='type-id-571' size-in-bits='64' id='type-id-1062'/>
    <pointer-type-def type-id='type-id-573' size-in-bits='64' id='type-id-1063'/>
    <pointer-type-def type-id='type-id-1064' size-in-bits='64' id='type-id-1065'/>
    <pointer-type-def type-id='type-id-1063' size-in-bits='64' id='type-id-1066'/>
    <pointer-type-def type-id='type-id-574' size-in-bits='64' id='type-id-1067'/>
    <pointer-type-def type-id='type-id-398' size-in-bits='64' id='type-id-1068'/>
    <pointer-type-def type-id='type-id-575' size-in-bits='64' id='type-id-1069'/>
    <pointer-type-def type-id='type-id-383' size-in-bits='64' id='type-id-1070'/>
    <pointer-type-def type-id='type-id-351' size-in-bits='64' id='type-id-1071'/>
    <pointer-type-def type-id='type-id-578' size-in-bits='64' id='type-id-1072'/>
    <pointer-type-def type-id='type-id-1072' size-in-bits='64' id='type-id-1073'/>
    <pointer-type-def type-id='type-id-279' size-in-bits='64' id='type-id-1074'/>
    <pointer-type-def type-id='type-id-579' size-in-bits='64' id='type-id-1075'/>
    <pointer-type-def type-id='type-id-580' size-in-bits='64' id='type-id-1076'/>
    <pointer-type-def type-id='type-id-581' size-in-bits='64' id='type-id-293'/>
    <pointer-type-def type-id='type-id-583' size-in-bits='64' id='type-id-1077'/>
    <pointer-type-def type-id='type-id-1077' size-in-bits='64' id='type-id-1078'/>
    <pointer-type-def type-id='type-id-584' size-in-bits='64' id='type-id-1079'/>
    <pointer-type-def type-id='type-id-586' size-in-bits='64' id='type-id-1080'/>
    <pointer-type-def type-id='type-id-587' size-in-bits='64' id='type-id-1081'/>
    <pointer-type-def type-id='type-id-589' size-in-bits='64' id='type-id-368'/>
    <pointer-type-def type-id='type-id-368' size-in-bits='64' id='type-id-1082'/>
    <pointer-type-def type-id='type-id-590' size-in-bits='64' id='type-id-1083'/>
    <pointer-type-def type-id='type-id-591' size-in-bits='64' id='type-id-1084'/>
    <pointer-type-def type-id='type-id-592' size-in-bits='64' id='type-id-1085'/>
    <pointer-type-def type-id='type-id-593' size-in-bits='64' id='type-id-1086'/>
    <pointer-type-def type-id='type-id-594' size-in-bits='64' id='type-id-1087'/>
    <pointer-type-def type-id='type-id-595' size-in-bits='64' id='type-id-1088'/>
    <pointer-type-def type-id='type-id-178' size-in-bits='64' id='type-id-1089'/>
    <pointer-type-def type-id='type-id-352' size-in-bits='64' id='type-id-1090'/>
    <pointer-type-def type-id='type-id-598' size-in-bits='64' id='type-id-1091'/>
    <pointer-type-def type-id='type-id-599' size-in-bits='64' id='type-id-1092'/>
    <pointer-type-def type-id='type-id-600' size-in-bits='64' id='type-id-1093'/>
    <pointer-type-def type-id='type-id-602' size-in-bits='64' id='type-id-1094'/>
    <pointer-type-def type-id='type-id-603' size-in-bits='64' id='type-id-1095'/>
    <pointer-type-def type-id='type-id-373' size-in-bits='64' id='type-id-1096'/>
    <pointer-type-def type-id='type-id-604' size-in-bits='64' id='type-id-1097'/>
    <pointer-type-def type-id='type-id-172' size-in-bits='64' id='type-id-1098'/>
    <pointer-type-def type-id='type-id-605' size-in-bits='64' id='type-id-1099'/>
    <pointer-type-def type-id='type-id-606' size-in-bits='64' id='type-id-1100'/>
    <pointer-type-def type-id='type-id-607' size-in-bits='64' id='type-id-1101'/>
    <pointer-type-def type-id='type-id-609' size-in-bits='64' id='type-id-1102'/>
    <pointer-type-def type-id='type-id-610' size-in-bits='64' id='type-id-1103'/>
    <pointer-type-def type-id='type-id-611' size-in-bits='64' id='type-id-1104'/>
    <pointer-type-def type-id='type-id-388' size-in-bits='64' id='type-id-1105'/>
    <pointer-type-def type-id='type-id-612' size-in-bits='64' id='type-id-1106'/>
    <pointer-type-def type-id='type-id-174' size-in-bits='64' id='type-id-1107'/>
    <pointer-type-def type-id='type-id-614' size-in-bits='64' id='type-id-1108'/>
    <pointer-type-def type-id='type-id-396' size-in-bits='64' id='type-id-1109'/>
    <pointer-type-def type-id='type-id-615' size-in-bits='64' id='type-id-1110'/>
    <pointer-type-def type-id='type-id-617' size-in-bits='64' id='type-id-1111'/>
    <pointer-type-def type-id='type-id-619' size-in-bits='64' id='type-id-1112'/>
    <qualified-type-def type-id='type-id-1112' const='yes' id='type-id-1113'/>
    <pointer-type-def type-id='type-id-1113' size-in-bits='64' id='type-id-1114'/>
    <pointer-type-def type-id='type-id-1112' size-in-bits='64' id='type-id-1115'/>
    <pointer-type-def type-id='type-id-392' size-in-bits='64' id='type-id-1116'/>
    <pointer-type-def type-id='type-id-421' size-in-bits='64' id='type-id-1117'/>
    <pointer-type-def type-id='type-id-405' size-in-bits='64' id='type-id-1118'/>
    <pointer-type-def type-id='type-id-620' size-in-bits='64' id='type-id-1119'/>
    <pointer-type-def type-id='type-id-342' size-in-bits='64' id='type-id-1120'/>
    <pointer-type-def type-id='type-id-321' size-in-bits='64' id='type-id-1121'/>
    <pointer-type-def type-id='type-id-621' size-in-bits='64' id='type-id-1122'/>
    <pointer-type-def type-id='type-id-341' size-in-bits='64' id='type-id-1123'/>
    <pointer-type-def type-id='type-id-622' size-in-bits='64' id='type-id-1124'/>
    <pointer-type-def type-id='type-id-399' size-in-bits='64' id='type-id-1125'/>
    <pointer-type-def type-id='type-id-167' size-in-bits='64' id='type-id-1126'/>
    <pointer-type-def type-id='type-id-623' size-in-bits='64' id='type-id-1127'/>
    <pointer-type-def type-id='type-id-624' size-in-bits='64' id='type-id-1128'/>
    <pointer-type-def type-id='type-id-625' size-in-bits='64' id='type-id-1129'/>
    <pointer-type-def type-id='type-id-626' size-in-bits='64' id='type-id-1130'/>
    <pointer-type-def type-id='type-id-627' size-in-bits='64' id='type-id-1131'/>
    <pointer-type-def type-id='type-id-411' size-in-bits='64' id='type-id-1132'/>
    <pointer-type-def type-id='type-id-416' size-in-bits='64' id='type-id-1133'/>
    <pointer-type-def type-id='type-id-410' size-in-bits='64' id='type-id-1134'/>
    <pointer-type-def type-id='type-id-629' size-in-bits='64' id='type-id-1135'/>
    <pointer-type-def type-id='type-id-630' size-in-bits='64' id='type-id-1136'/>
    <pointer-type-def type-id='type-id-361' size-in-bits='64' id='type-id-1137'/>
    <pointer-type-def type-id='type-id-632' size-in-bits='64' id='type-id-1138'/>
    <pointer-type-def type-id='type-id-633' size-in-bits='64' id='type-id-1139'/>
    <pointer-type-def type-id='type-id-391' size-in-bits='64' id='type-id-1140'/>
    <pointer-type-def type-id='type-id-634' size-in-bits='64' id='type-id-1141'/>
    <pointer-type-def type-id='type-id-224' size-in-bits='64' id='type-id-1142'/>
    <pointer-type-def type-id='type-id-635' size-in-bits='64' id='type-id-1143'/>
    <pointer-type-def type-id='type-id-322' size-in-bits='64' id='type-id-1144'/>
    <pointer-type-def type-id='type-id-314' size-in-bits='64' id='type-id-1145'/>
    <pointer-type-def type-id='type-id-637' size-in-bits='64' id='type-id-1146'/>
    <pointer-type-def type-id='type-id-638' size-in-bits='64' id='type-id-1147'/>
    <pointer-type-def type-id='type-id-639' size-in-bits='64' id='type-id-1148'/>
    <pointer-type-def type-id='type-id-640' size-in-bits='64' id='type-id-1149'/>
    <pointer-type-def type-id='type-id-428' size-in-bits='64' id='type-id-1150'/>
    <pointer-type-def type-id='type-id-643' size-in-bits='64' id='type-id-1151'/>
    <pointer-type-def type-id='type-id-1152' size-in-bits='64' id='type-id-1153'/>
    <pointer-type-def type-id='type-id-1154' size-in-bits='64' id='type-id-1155'/>
    <pointer-type-def type-id='type-id-1156' size-in-bits='64' id='type-id-1157'/>
    <pointer-type-def type-id='type-id-1158' size-in-bits='64' id='type-id-641'/>
    <pointer-type-def type-id='type-id-1159' size-in-bits='64' id='type-id-163'/>
    <pointer-type-def type-id='type-id-1160' size-in-bits='64' id='type-id-1161'/>
    <pointer-type-def type-id='type-id-1162' size-in-bits='64' id='type-id-1163'/>
    <pointer-type-def type-id='type-id-1164' size-in-bits='64' id='type-id-1165'/>
    <pointer-type-def type-id='type-id-1166' size-in-bits='64' id='type-id-1167'/>
    <pointer-type-def type-id='type-id-1168' size-in-bits='64' id='type-id-1169'/>
    <pointer-type-def type-id='type-id-1170' size-in-bits='64' id='type-id-1171'/>
    <pointer-type-def type-id='type-id-1172' size-in-bits='64' id='type-id-1173'/>
    <pointer-type-def type-id='type-id-1174' size-in-bits='64' id='type-id-1175'/>
    <pointer-type-def type-id='type-id-1176' size-in-bits='64' id='type-id-1177'/>
    <pointer-type-def type-id='type-id-1178' size-in-bits='64' id='type-id-1179'/>
    <pointer-type-def type-id='type-id-1180' size-in-bits='64' id='type-id-1181'/>
    <pointer-type-def type-id='type-id-1182' size-in-bits='64' id='type-id-1183'/>
    <pointer-type-def type-id='type-id-1184' size-in-bits='64' id='type-id-1185'/>
    <pointer-type-def type-id='type-id-1186' size-in-bits='64' id='type-id-1187'/>
    <pointer-type-def type-id='type-id-1188' size-in-bits='64' id='type-id-1189'/>
    <pointer-type-def type-id='type-id-1190' size-in-bits='64' id='type-id-1191'/>
    <pointer-type-def type-id='type-id-1192' size-in-bits='64' id='type-id-1193'/>
    <pointer-type-def type-id='type-id-1194' size-in-bits='64' id='type-id-1195'/>
    <pointer-type-def type-id='type-id-1196' size-in-bits='64' id='type-id-1197'/>
    <pointer-type-def type-id='type-id-1198' size-in-bits='64' id='type-id-1199'/>
    <pointer-type-def type-id='type-id-1200' size-in-bits='64' id='type-id-1201'/>
    <pointer-type-def type-id='type-id-1202' size-in-bits='64' id='type-id-1203'/>
    <pointer-type-def type-id='type-id-1204' size-in-bits='64' id='type-id-1205'/>
    <pointer-type-def type-id='type-id-1206' size-in-bits='64' id='type-id-1207'/>
    <pointer-type-def type-id='type-id-1208' size-in-bits='64' id='type-id-1209'/>
    <pointer-type-def type-id='type-id-1210' size-in-bits='64' id='type-id-1211'/>
    <pointer-type-def type-id='type-id-1212' size-in-bits='64' id='type-id-1213'/>
    <pointer-type-def type-id='type-id-1214' size-in-bits='64' id='type-id-1215'/>
    <pointer-type-def type-id='type-id-1216' size-in-bits='64' id='type-id-1217'/>
    <pointer-type-def type-id='type-id-1218' size-in-bits='64' id='type-id-1219'/>
    <pointer-type-def type-id='type-id-1220' size-in-bits='64' id='type-id-1221'/>
    <pointer-type-def type-id='type-id-1222' size-in-bits='64' id='type-id-1223'/>
    <pointer-type-def type-id='type-id-1224' size-in-bits='64' id='type-id-1225'/>
    <pointer-type-def type-id='type-id-1226' size-in-bits='64' id='type-id-1227'/>
    <pointer-type-def type-id='type-id-1228' size-in-bits='64' id='type-id-1229'/>
    <pointer-type-def type-id='type-id-1230' size-in-bits='64' id='type-id-1231'/>
    <pointer-type-def type-id='type-id-1232' size-in-bits='64' id='type-id-1233'/>
    <pointer-type-def type-id='type-id-1234' size-in-bits='64' id='type-id-258'/>
    <pointer-type-def type-id='type-id-1235' size-in-bits='64' id='type-id-1236'/>
    <pointer-type-def type-id='type-id-1237' size-in-bits='64' id='type-id-1238'/>
    <pointer-type-def type-id='type-id-1239' size-in-bits='64' id='type-id-1240'/>
    <pointer-type-def type-id='type-id-1241' size-in-bits='64' id='type-id-1242'/>
    <pointer-type-def type-id='type-id-1243' size-in-bits='64' id='type-id-1244'/>
    <pointer-type-def type-id='type-id-1245' size-in-bits='64' id='type-id-1246'/>
    <pointer-type-def type-id='type-id-1247' size-in-bits='64' id='type-id-1248'/>
    <pointer-type-def type-id='type-id-1249' size-in-bits='64' id='type-id-1250'/>
    <pointer-type-def type-id='type-id-1251' size-in-bits='64' id='type-id-1252'/>
    <pointer-type-def type-id='type-id-1253' size-in-bits='64' id='type-id-1254'/>
    <pointer-type-def type-id='type-id-1255' size-in-bits='64' id='type-id-1256'/>
    <pointer-type-def type-id='type-id-1257' size-in-bits='64' id='type-id-1258'/>
    <pointer-type-def type-id='type-id-1259' size-in-bits='64' id='type-id-1260'/>
    <pointer-type-def type-id='type-id-1261' size-in-bits='64' id='type-id-1262'/>
    <pointer-type-def type-id='type-id-1263' size-in-bits='64' id='type-id-1264'/>
    <pointer-type-def type-id='type-id-1265' size-in-bits='64' id='type-id-1266'/>
    <pointer-type-def type-id='type-id-1267' size-in-bits='64' id='type-id-1268'/>
    <pointer-type-def type-id='type-id-1269' size-in-bits='64' id='type-id-1270'/>
    <pointer-type-def type-id='type-id-1271' size-in-bits='64' id='type-id-1272'/>
    <pointer-type-def type-id='type-id-1273' size-in-bits='64' id='type-id-1274'/>
    <pointer-type-def type-id='type-id-1275' size-in-bits='64' id='type-id-1276'/>
    <pointer-type-def type-id='type-id-1277' size-in-bits='64' id='type-id-1278'/>
    <pointer-type-def type-id='type-id-1279' size-in-bits='64' id='type-id-1280'/>
    <pointer-type-def type-id='type-id-1281' size-in-bits='64' id='type-id-1282'/>
    <pointer-type-def type-id='type-id-1283' size-in-bits='64' id='type-id-1284'/>
    <pointer-type-def type-id='type-id-1285' size-in-bits='64' id='type-id-1286'/>
    <pointer-type-def type-id='type-id-1287' size-in-bits='64' id='type-id-1288'/>
    <pointer-type-def type-id='type-id-1289' size-in-bits='64' id='type-id-1290'/>
    <pointer-type-def type-id='type-id-1291' size-in-bits='64' id='type-id-1292'/>
    <pointer-type-def type-id='type-id-1293' size-in-bits='64' id='type-id-1294'/>
    <pointer-type-def type-id='type-id-1295' size-in-bits='64' id='type-id-1296'/>
    <pointer-type-def type-id='type-id-1297' size-in-bits='64' id='type-id-1298'/>
    <pointer-type-def type-id='type-id-1299' size-in-bits='64' id='type-id-1300'/>
    <pointer-type-def type-id='type-id-1301' size-in-bits='64' id='type-id-1302'/>
    <pointer-type-def type-id='type-id-1303' size-in-bits='64' id='type-id-1304'/>
    <pointer-type-def type-id='type-id-1305' size-in-bits='64' id='type-id-1306'/>
    <pointer-type-def type-id='type-id-1307' size-in-bits='64' id='type-id-1308'/>
    <pointer-type-def type-id='type-id-1309' size-in-bits='64' id='type-id-1310'/>
    <pointer-type-def type-id='type-id-1311' size-in-bits='64' id='type-id-1312'/>
    <pointer-type-def type-id='type-id-1313' size-in-bits='64' id='type-id-1314'/>
    <pointer-type-def type-id='type-id-1315' size-in-bits='64' id='type-id-1316'/>
    <pointer-type-def type-id='type-id-1317' size-in-bits='64' id='type-id-1318'/>
    <pointer-type-def type-id='type-id-1319' size-in-bits='64' id='type-id-256'/>
    <pointer-type-def type-id='type-id-1320' size-in-bits='64' id='type-id-512'/>
    <pointer-type-def type-id='type-id-1321' size-in-bits='64' id='type-id-161'/>
    <pointer-type-def type-id='type-id-1322' size-in-bits='64' id='type-id-597'/>
    <pointer-type-def type-id='type-id-1323' size-in-bits='64' id='type-id-601'/>
    <pointer-type-def type-id='type-id-1324' size-in-bits='64' id='type-id-162'/>
    <pointer-type-def type-id='type-id-1325' size-in-bits='64' id='type-id-562'/>
    <pointer-type-def type-id='type-id-1326' size-in-bits='64' id='type-id-1327'/>
    <pointer-type-def type-id='type-id-1328' size-in-bits='64' id='type-id-1329'/>
    <pointer-type-def type-id='type-id-1330' size-in-bits='64' id='type-id-1331'/>
    <pointer-type-def type-id='type-id-1332' size-in-bits='64' id='type-id-480'/>
    <pointer-type-def type-id='type-id-1333' size-in-bits='64' id='type-id-476'/>
    <pointer-type-def type-id='type-id-1334' size-in-bits='64' id='type-id-160'/>
    <pointer-type-def type-id='type-id-1335' size-in-bits='64' id='type-id-1336'/>
    <pointer-type-def type-id='type-id-1337' size-in-bits='64' id='type-id-143'/>
    <pointer-type-def type-id='type-id-1338' size-in-bits='64' id='type-id-144'/>
    <pointer-type-def type-id='type-id-1339' size-in-bits='64' id='type-id-1340'/>
    <pointer-type-def type-id='type-id-1341' size-in-bits='64' id='type-id-1342'/>
    <pointer-type-def type-id='type-id-1343' size-in-bits='64' id='type-id-1344'/>
    <pointer-type-def type-id='type-id-1345' size-in-bits='64' id='type-id-1346'/>
    <pointer-type-def type-id='type-id-1347' size-in-bits='64' id='type-id-1348'/>
    <pointer-type-def type-id='type-id-1349' size-in-bits='64' id='type-id-1350'/>
    <pointer-type-def type-id='type-id-1351' size-in-bits='64' id='type-id-1352'/>
    <pointer-type-def type-id='type-id-1353' size-in-bits='64' id='type-id-1354'/>
    <pointer-type-def type-id='type-id-1355' size-in-bits='64' id='type-id-1356'/>
    <pointer-type-def type-id='type-id-1357' size-in-bits='64' id='type-id-1358'/>
    <pointer-type-def type-id='type-id-1359' size-in-bits='64' id='type-id-1360'/>
    <pointer-type-def type-id='type-id-1361' size-in-bits='64' id='type-id-1362'/>
    <pointer-type-def type-id='type-id-1363' size-in-bits='64' id='type-id-1364'/>
    <pointer-type-def type-id='type-id-1365' size-in-bits='64' id='type-id-1366'/>
    <pointer-type-def type-id='type-id-1367' size-in-bits='64' id='type-id-1368'/>
    <pointer-type-def type-id='type-id-1369' size-in-bits='64' id='type-id-1370'/>
    <pointer-type-def type-id='type-id-1371' size-in-bits='64' id='type-id-1372'/>
    <pointer-type-def type-id='type-id-1373' size-in-bits='64' id='type-id-1374'/>
    <pointer-type-def type-id='type-id-1375' size-in-bits='64' id='type-id-1376'/>
    <pointer-type-def type-id='type-id-1377' size-in-bits='64' id='type-id-1378'/>
    <pointer-type-def type-id='type-id-1379' size-in-bits='64' id='type-id-1380'/>
    <pointer-type-def type-id='type-id-1381' size-in-bits='64' id='type-id-1382'/>
    <pointer-type-def type-id='type-id-1383' size-in-bits='64' id='type-id-510'/>
    <pointer-type-def type-id='type-id-1384' size-in-bits='64' id='type-id-1385'/>
    <pointer-type-def type-id='type-id-1386' size-in-bits='64' id='type-id-1387'/>
    <pointer-type-def type-id='type-id-1388' size-in-bits='64' id='type-id-1389'/>
    <pointer-type-def type-id='type-id-1390' size-in-bits='64' id='type-id-1391'/>
    <pointer-type-def type-id='type-id-1392' size-in-bits='64' id='type-id-1393'/>
    <pointer-type-def type-id='type-id-1394' size-in-bits='64' id='type-id-248'/>
    <pointer-type-def type-id='type-id-1395' size-in-bits='64' id='type-id-1396'/>
    <pointer-type-def type-id='type-id-1397' size-in-bits='64' id='type-id-1398'/>
    <pointer-type-def type-id='type-id-1399' size-in-bits='64' id='type-id-1400'/>
    <pointer-type-def type-id='type-id-1401' size-in-bits='64' id='type-id-1402'/>
    <pointer-type-def type-id='type-id-1403' size-in-bits='64' id='type-id-1404'/>
    <pointer-type-def type-id='type-id-1405' size-in-bits='64' id='type-id-1406'/>
    <pointer-type-def type-id='type-id-1407' size-in-bits='64' id='type-id-1408'/>
    <pointer-type-def type-id='type-id-1409' size-in-bits='64' id='type-id-1410'/>
    <pointer-type-def type-id='type-id-1411' size-in-bits='64' id='type-id-1412'/>
    <pointer-type-def type-id='type-id-1413' size-in-bits='64' id='type-id-1414'/>
    <pointer-type-def type-id='type-id-1415' size-in-bits='64' id='type-id-1416'/>
    <pointer-type-def type-id='type-id-1417' size-in-bits='64' id='type-id-1418'/>
    <pointer-type-def type-id='type-id-1419' size-in-bits='64' id='type-id-498'/>
    <pointer-type-def type-id='type-id-1420' size-in-bits='64' id='type-id-1421'/>
    <pointer-type-def type-id='type-id-1422' size-in-bits='64' id='type-id-596'/>
    <pointer-type-def type-id='type-id-1423' size-in-bits='64' id='type-id-1424'/>
    <pointer-type-def type-id='type-id-1425' size-in-bits='64' id='type-id-1426'/>
    <pointer-type-def type-id='type-id-1427' size-in-bits='64' id='type-id-1428'/>
    <pointer-type-def type-id='type-id-1429' size-in-bits='64' id='type-id-1430'/>
    <pointer-type-def type-id='type-id-1431' size-in-bits='64' id='type-id-1432'/>
    <pointer-type-def type-id='type-id-1433' size-in-bits='64' id='type-id-1434'/>
    <pointer-type-def type-id='type-id-1435' size-in-bits='64' id='type-id-1436'/>
    <pointer-type-def type-id='type-id-1437' size-in-bits='64' id='type-id-1438'/>
    <pointer-type-def type-id='type-id-1439' size-in-bits='64' id='type-id-1440'/>
    <pointer-type-def type-id='type-id-1441' size-in-bits='64' id='type-id-1442'/>
    <pointer-type-def type-id='type-id-1443' size-in-bits='64' id='type-id-1444'/>
    <pointer-type-def type-id='type-id-1445' size-in-bits='64' id='type-id-1446'/>
    <pointer-type-def type-id='type-id-1447' size-in-bits='64' id='type-id-1448'/>
    <pointer-type-def type-id='type-id-1449' size-in-bits='64' id='type-id-1450'/>
    <pointer-type-def type-id='type-id-1451' size-in-bits='64' id='type-id-1452'/>
    <pointer-type-def type-id='type-id-1453' size-in-bits='64' id='type-id-1454'/>
    <pointer-type-def type-id='type-id-1455' size-in-bits='64' id='type-id-1456'/>
    <pointer-type-def type-id='type-id-1457' size-in-bits='64' id='type-id-1458'/>
    <pointer-type-def type-id='type-id-1459' size-in-bits='64' id='type-id-1460'/>
    <pointer-type-def type-id='type-id-1461' size-in-bits='64' id='type-id-1462'/>
    <pointer-type-def type-id='type-id-1463' size-in-bits='64' id='type-id-1464'/>
    <pointer-type-def type-id='type-id-1465' size-in-bits='64' id='type-id-1466'/>
    <pointer-type-def type-id='type-id-1467' size-in-bits='64' id='type-id-1468'/>
    <pointer-type-def type-id='type-id-1469' size-in-bits='64' id='type-id-1470'/>
    <pointer-type-def type-id='type-id-1471' size-in-bits='64' id='type-id-1472'/>
    <pointer-type-def type-id='type-id-1473' size-in-bits='64' id='type-id-1474'/>
    <pointer-type-def type-id='type-id-1475' size-in-bits='64' id='type-id-1476'/>
    <pointer-type-def type-id='type-id-1477' size-in-bits='64' id='type-id-1478'/>
    <pointer-type-def type-id='type-id-1479' size-in-bits='64' id='type-id-1480'/>
    <pointer-type-def type-id='type-id-1481' size-in-bits='64' id='type-id-1482'/>
    <pointer-type-def type-id='type-id-1483' size-in-bits='64' id='type-id-1484'/>
    <pointer-type-def type-id='type-id-1485' size-in-bits='64' id='type-id-1486'/>
    <pointer-type-def type-id='type-id-1487' size-in-bits='64' id='type-id-1488'/>
    <pointer-type-def type-id='type-id-1489' size-in-bits='64' id='type-id-1490'/>
    <pointer-type-def type-id='type-id-1491' size-in-bits='64' id='type-id-1492'/>
    <pointer-type-def type-id='type-id-1493' size-in-bits='64' id='type-id-1494'/>
    <pointer-type-def type-id='type-id-1495' size-in-bits='64' id='type-id-1496'/>
    <pointer-type-def type-id='type-id-1497' size-in-bits='64' id='type-id-1498'/>
    <pointer-type-def type-id='type-id-1499' size-in-bits='64' id='type-id-1500'/>
    <pointer-type-def type-id='type-id-1501' size-in-bits='64' id='type-id-1502'/>
    <pointer-type-def type-id='type-id-1503' size-in-bits='64' id='type-id-1504'/>
    <pointer-type-def type-id='type-id-1505' size-in-bits='64' id='type-id-1506'/>
    <pointer-type-def type-id='type-id-1507' size-in-bits='64' id='type-id-1508'/>
    <pointer-type-def type-id='type-id-1509' size-in-bits='64' id='type-id-1510'/>
    <pointer-type-def type-id='type-id-1511' size-in-bits='64' id='type-id-1512'/>
    <pointer-type-def type-id='type-id-1513' size-in-bits='64' id='type-id-1514'/>
    <pointer-type-def type-id='type-id-1515' size-in-bits='64' id='type-id-1516'/>
    <pointer-type-def type-id='type-id-1517' size-in-bits='64' id='type-id-1518'/>
    <pointer-type-def type-id='type-id-1519' size-in-bits='64' id='type-id-1520'/>
    <pointer-type-def type-id='type-id-1521' size-in-bits='64' id='type-id-1522'/>
    <pointer-type-def type-id='type-id-1523' size-in-bits='64' id='type-id-642'/>
    <pointer-type-def type-id='type-id-1524' size-in-bits='64' id='type-id-242'/>
    <pointer-type-def type-id='type-id-1525' size-in-bits='64' id='type-id-496'/>
    <pointer-type-def type-id='type-id-1526' size-in-bits='64' id='type-id-300'/>
    <pointer-type-def type-id='type-id-1527' size-in-bits='64' id='type-id-1528'/>
    <pointer-type-def type-id='type-id-1529' size-in-bits='64' id='type-id-475'/>
    <pointer-type-def type-id='type-id-1530' size-in-bits='64' id='type-id-494'/>
    <pointer-type-def type-id='type-id-1531' size-in-bits='64' id='type-id-482'/>
    <pointer-type-def type-id='type-id-1532' size-in-bits='64' id='type-id-492'/>
    <pointer-type-def type-id='type-id-1533' size-in-bits='64' id='type-id-1534'/>
    <pointer-type-def type-id='type-id-1535' size-in-bits='64' id='type-id-1536'/>
    <pointer-type-def type-id='type-id-1537' size-in-bits='64' id='type-id-1538'/>
    <pointer-type-def type-id='type-id-1539' size-in-bits='64' id='type-id-1540'/>
    <pointer-type-def type-id='type-id-1541' size-in-bits='64' id='type-id-1542'/>
    <pointer-type-def type-id='type-id-1543' size-in-bits='64' id='type-id-1544'/>
    <pointer-type-def type-id='type-id-1545' size-in-bits='64' id='type-id-1546'/>
    <pointer-type-def type-id='type-id-1547' size-in-bits='64' id='type-id-1548'/>
    <pointer-type-def type-id='type-id-1549' size-in-bits='64' id='type-id-1550'/>
    <pointer-type-def type-id='type-id-1551' size-in-bits='64' id='type-id-1552'/>
    <pointer-type-def type-id='type-id-1553' size-in-bits='64' id='type-id-1554'/>
    <pointer-type-def type-id='type-id-1555' size-in-bits='64' id='type-id-1556'/>
    <pointer-type-def type-id='type-id-1557' size-in-bits='64' id='type-id-454'/>
    <pointer-type-def type-id='type-id-1558' size-in-bits='64' id='type-id-636'/>
    <pointer-type-def type-id='type-id-1559' size-in-bits='64' id='type-id-1560'/>
    <pointer-type-def type-id='type-id-1561' size-in-bits='64' id='type-id-1562'/>
    <pointer-type-def type-id='type-id-1563' size-in-bits='64' id='type-id-501'/>
    <pointer-type-def type-id='type-id-1564' size-in-bits='64' id='type-id-1565'/>
    <pointer-type-def type-id='type-id-1566' size-in-bits='64' id='type-id-1567'/>
    <pointer-type-def type-id='type-id-138' size-in-bits='64' id='type-id-1568'/>
    <pointer-type-def type-id='type-id-1569' size-in-bits='64' id='type-id-249'/>
    <pointer-type-def type-id='type-id-1570' size-in-bits='64' id='type-id-557'/>
    <pointer-type-def type-id='type-id-1571' size-in-bits='64' id='type-id-1572'/>
    <pointer-type-def type-id='type-id-1573' size-in-bits='64' id='type-id-157'/>
    <pointer-type-def type-id='type-id-1574' size-in-bits='64' id='type-id-1575'/>
    <pointer-type-def type-id='type-id-1576' size-in-bits='64' id='type-id-257'/>
    <pointer-type-def type-id='type-id-1577' size-in-bits='64' id='type-id-164'/>
    <pointer-type-def type-id='type-id-1578' size-in-bits='64' id='type-id-1579'/>
    <pointer-type-def type-id='type-id-1580' size-in-bits='64' id='type-id-151'/>
    <pointer-type-def type-id='type-id-1581' size-in-bits='64' id='type-id-152'/>
    <pointer-type-def type-id='type-id-1582' size-in-bits='64' id='type-id-153'/>
    <pointer-type-def type-id='type-id-1583' size-in-bits='64' id='type-id-150'/>
    <pointer-type-def type-id='type-id-1584' size-in-bits='64' id='type-id-145'/>
    <pointer-type-def type-id='type-id-1585' size-in-bits='64' id='type-id-1586'/>
    <pointer-type-def type-id='type-id-1587' size-in-bits='64' id='type-id-1588'/>
    <pointer-type-def type-id='type-id-1589' size-in-bits='64' id='type-id-1590'/>
    <pointer-type-def type-id='type-id-1591' size-in-bits='64' id='type-id-1592'/>
    <pointer-type-def type-id='type-id-1593' size-in-bits='64' id='type-id-1594'/>
    <pointer-type-def type-id='type-id-1595' size-in-bits='64' id='type-id-1596'/>
    <pointer-type-def type-id='type-id-1597' size-in-bits='64' id='type-id-1598'/>
    <pointer-type-def type-id='type-id-1599' size-in-bits='64' id='type-id-1600'/>
    <pointer-type-def type-id='type-id-1601' size-in-bits='64' id='type-id-1602'/>
    <pointer-type-def type-id='type-id-1603' size-in-bits='64' id='type-id-1604'/>
    <pointer-type-def type-id='type-id-1605' size-in-bits='64' id='type-id-483'/>
    <pointer-type-def type-id='type-id-1606' size-in-bits='64' id='type-id-1607'/>
    <pointer-type-def type-id='type-id-1608' size-in-bits='64' id='type-id-1609'/>
    <pointer-type-def type-id='type-id-1610' size-in-bits='64' id='type-id-1611'/>
    <pointer-type-def type-id='type-id-1612' size-in-bits='64' id='type-id-1613'/>
    <pointer-type-def type-id='type-id-1614' size-in-bits='64' id='type-id-1615'/>
    <pointer-type-def type-id='type-id-1616' size-in-bits='64' id='type-id-570'/>
    <pointer-type-def type-id='type-id-1617' size-in-bits='64' id='type-id-1618'/>
    <pointer-type-def type-id='type-id-1619' size-in-bits='64' id='type-id-1620'/>
    <pointer-type-def type-id='type-id-1621' size-in-bits='64' id='type-id-1622'/>
    <pointer-type-def type-id='type-id-1623' size-in-bits='64' id='type-id-1624'/>
    <pointer-type-def type-id='type-id-1625' size-in-bits='64' id='type-id-1626'/>
    <pointer-type-def type-id='type-id-1627' size-in-bits='64' id='type-id-1628'/>
    <pointer-type-def type-id='type-id-1629' size-in-bits='64' id='type-id-1630'/>
    <pointer-type-def type-id='type-id-1631' size-in-bits='64' id='type-id-1632'/>
    <pointer-type-def type-id='type-id-1633' size-in-bits='64' id='type-id-1634'/>
    <pointer-type-def type-id='type-id-1635' size-in-bits='64' id='type-id-136'/>
    <pointer-type-def type-id='type-id-1636' size-in-bits='64' id='type-id-301'/>
    <pointer-type-def type-id='type-id-1637' size-in-bits='64' id='type-id-243'/>
    <pointer-type-def type-id='type-id-1638' size-in-bits='64' id='type-id-533'/>
    <pointer-type-def type-id='type-id-1639' size-in-bits='64' id='type-id-564'/>
    <pointer-type-def type-id='type-id-1640' size-in-bits='64' id='type-id-585'/>
    <pointer-type-def type-id='type-id-1641' size-in-bits='64' id='type-id-616'/>
    <pointer-type-def type-id='type-id-1642' size-in-bits='64' id='type-id-608'/>
    <pointer-type-def type-id='type-id-1643' size-in-bits='64' id='type-id-462'/>
    <pointer-type-def type-id='type-id-1644' size-in-bits='64' id='type-id-433'/>
    <pointer-type-def type-id='type-id-1645' size-in-bits='64' id='type-id-158'/>
    <pointer-type-def type-id='type-id-1646' size-in-bits='64' id='type-id-1647'/>
    <pointer-type-def type-id='type-id-1648' size-in-bits='64' id='type-id-1649'/>
    <pointer-type-def type-id='type-id-1650' size-in-bits='64' id='type-id-1651'/>
    <pointer-type-def type-id='type-id-158' size-in-bits='64' id='type-id-1652'/>
    <class-decl name='cJSON' is-struct='yes' visibility='default' is-declaration-only='yes' id='type-id-669'/>
    <class-decl name='msgpack_object' is-struct='yes' visibility='default' is-declaration-only='yes' id='type-id-709'/>
    <class-decl name='sockaddr' is-struct='yes' visibility='default' is-declaration-only='yes' id='type-id-711'/>
    <class-decl name='troupe_actor' is-struct='yes' visibility='default' is-declaration-only='yes' id='type-id-442'/>
    <class-decl name='troupe_audience' is-struct='yes' visibility='default' is-declaration-only='yes' id='type-id-447'/>
    <class-decl name='troupe_body' is-struct='yes' visibility='default' is-declaration-only='yes' id='type-id-456'/>
    <class-decl name='troupe_call' is-struct='yes' visibility='default' is-declaration-only='yes' id='type-id-460'/>
    <class-decl name='troupe_config' is-struct='yes' visibility='default' is-declaration-only='yes' id='type-id-469'/>
    <class-decl name='troupe_http_request' is-struct='yes' visibility='default' is-declaration-only='yes' id='type-id-508'/>
    <class-decl name='troupe_hub' is-struct='yes' visibility='default' is-declaration-only='yes' id='type-id-539'/>
    <class-decl name='troupe_hub_client' is-struct='yes' visibility='default' is-declaration-only='yes' id='type-id-518'/>
    <class-decl name='troupe_hub_probe' is-struct='yes' visibility='default' is-declaration-only='yes' id='type-id-530'/>
    <class-decl name='troupe_inbox' is-struct='yes' visibility='default' is-declaration-only='yes' id='type-id-544'/>
    <class-decl name='troupe_letter' is-struct='yes' visibility='default' is-declaration-only='yes' id='type-id-552'/>
    <class-decl name='troupe_node' is-struct='yes' visibility='default' is-declaration-only='yes' id='type-id-572'/>
    <class-decl name='troupe_port' is-struct='yes' visibility='default' is-declaration-only='yes' id='type-id-577'/>
    <class-decl name='troupe_protocol' is-struct='yes' visibility='default' is-declaration-only='yes' id='type-id-582'/>
    <class-decl name='troupe_proxy' is-struct='yes' visibility='default' is-declaration-only='yes' id='type-id-588'/>
    <class-decl name='troupe_slot' is-struct='yes' visibility='default' is-declaration-only='yes' id='type-id-618'/>
    <type-decl name='void' id='type-id-1645'/>
    <var-decl name='troupe_actor_node_TROUPE_0_1' type-id='type-id-1065' mangled-name='troupe_actor_node_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_actor_node_TROUPE_0_1'/>
    <var-decl name='troupe_ask_TROUPE_0_1' type-id='type-id-1284' mangled-name='troupe_ask_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_ask_TROUPE_0_1'/>
    <var-decl name='troupe_audience_close_TROUPE_0_1' type-id='type-id-1579' mangled-name='troupe_audience_close_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_audience_close_TROUPE_0_1'/>
    <var-decl name='troupe_audience_get_TROUPE_0_1' type-id='type-id-1336' mangled-name='troupe_audience_get_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_audience_get_TROUPE_0_1'/>
    <var-decl name='troupe_audience_join_TROUPE_0_1' type-id='type-id-1250' mangled-name='troupe_audience_join_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_audience_join_TROUPE_0_1'/>
    <var-decl name='troupe_audience_leave_TROUPE_0_1' type-id='type-id-1250' mangled-name='troupe_audience_leave_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_audience_leave_TROUPE_0_1'/>
    <var-decl name='troupe_audience_open_TROUPE_0_1' type-id='type-id-1436' mangled-name='troupe_audience_open_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_audience_open_TROUPE_0_1'/>
    <var-decl name='troupe_audience_send_TROUPE_0_1' type-id='type-id-1254' mangled-name='troupe_audience_send_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_audience_send_TROUPE_0_1'/>
    <var-decl name='troupe_audience_send_latest_TROUPE_0_1' type-id='type-id-1252' mangled-name='troupe_audience_send_latest_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_audience_send_latest_TROUPE_0_1'/>
    <var-decl name='troupe_backplane_destroy_TROUPE_0_1' type-id='type-id-1586' mangled-name='troupe_backplane_destroy_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_backplane_destroy_TROUPE_0_1'/>
    <var-decl name='troupe_backplane_get_TROUPE_0_1' type-id='type-id-1179' mangled-name='troupe_backplane_get_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_backplane_get_TROUPE_0_1'/>
    <var-decl name='troupe_become_TROUPE_0_1' type-id='type-id-1272' mangled-name='troupe_become_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_become_TROUPE_0_1'/>
    <var-decl name='troupe_body_create_TROUPE_0_1' type-id='type-id-1306' mangled-name='troupe_body_create_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_body_create_TROUPE_0_1'/>
    <var-decl name='troupe_body_create_object_TROUPE_0_1' type-id='type-id-1302' mangled-name='troupe_body_create_object_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_body_create_object_TROUPE_0_1'/>
    <var-decl name='troupe_body_ref_TROUPE_0_1' type-id='type-id-912' mangled-name='troupe_body_ref_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_body_ref_TROUPE_0_1'/>
    <var-decl name='troupe_body_unref_TROUPE_0_1' type-id='type-id-1588' mangled-name='troupe_body_unref_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_body_unref_TROUPE_0_1'/>
    <var-decl name='troupe_call_defer_TROUPE_0_1' type-id='type-id-1346' mangled-name='troupe_call_defer_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_call_defer_TROUPE_0_1'/>
    <var-decl name='troupe_call_due_TROUPE_0_1' type-id='type-id-918' mangled-name='troupe_call_due_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_call_due_TROUPE_0_1'/>
    <var-decl name='troupe_call_end_TROUPE_0_1' type-id='type-id-1340' mangled-name='troupe_call_end_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_call_end_TROUPE_0_1'/>
    <var-decl name='troupe_call_fail_TROUPE_0_1' type-id='type-id-1348' mangled-name='troupe_call_fail_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_call_fail_TROUPE_0_1'/>
    <var-decl name='troupe_call_header_TROUPE_0_1' type-id='type-id-1544' mangled-name='troupe_call_header_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_call_header_TROUPE_0_1'/>
    <var-decl name='troupe_call_key_TROUPE_0_1' type-id='type-id-1542' mangled-name='troupe_call_key_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_call_key_TROUPE_0_1'/>
    <var-decl name='troupe_call_left_ms_TROUPE_0_1' type-id='type-id-1562' mangled-name='troupe_call_left_ms_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_call_left_ms_TROUPE_0_1'/>
    <var-decl name='troupe_call_method_TROUPE_0_1' type-id='type-id-827' mangled-name='troupe_call_method_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_call_method_TROUPE_0_1'/>
    <var-decl name='troupe_call_methods_TROUPE_0_1' type-id='type-id-1647' mangled-name='troupe_call_methods_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_call_methods_TROUPE_0_1'/>
    <var-decl name='troupe_call_principal_TROUPE_0_1' type-id='type-id-1542' mangled-name='troupe_call_principal_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_call_principal_TROUPE_0_1'/>
    <var-decl name='troupe_call_raise_TROUPE_0_1' type-id='type-id-1344' mangled-name='troupe_call_raise_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_call_raise_TROUPE_0_1'/>
    <var-decl name='troupe_call_reply_TROUPE_0_1' type-id='type-id-1350' mangled-name='troupe_call_reply_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_call_reply_TROUPE_0_1'/>
    <var-decl name='troupe_call_set_header_TROUPE_0_1' type-id='type-id-1342' mangled-name='troupe_call_set_header_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_call_set_header_TROUPE_0_1'/>
    <var-decl name='troupe_children_TROUPE_0_1' type-id='type-id-1155' mangled-name='troupe_children_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_children_TROUPE_0_1'/>
    <var-decl name='troupe_children_len_TROUPE_0_1' type-id='type-id-1153' mangled-name='troupe_children_len_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_children_len_TROUPE_0_1'/>
    <var-decl name='troupe_cluster_down_TROUPE_0_1' type-id='type-id-1496' mangled-name='troupe_cluster_down_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_cluster_down_TROUPE_0_1'/>
    <var-decl name='troupe_cluster_event_type_TROUPE_0_1' type-id='type-id-1468' mangled-name='troupe_cluster_event_type_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_cluster_event_type_TROUPE_0_1'/>
    <var-decl name='troupe_cluster_join_TROUPE_0_1' type-id='type-id-1428' mangled-name='troupe_cluster_join_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_cluster_join_TROUPE_0_1'/>
    <var-decl name='troupe_cluster_leader_TROUPE_0_1' type-id='type-id-1460' mangled-name='troupe_cluster_leader_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_cluster_leader_TROUPE_0_1'/>
    <var-decl name='troupe_cluster_leave_TROUPE_0_1' type-id='type-id-1496' mangled-name='troupe_cluster_leave_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_cluster_leave_TROUPE_0_1'/>
    <var-decl name='troupe_cluster_member_TROUPE_0_1' type-id='type-id-1498' mangled-name='troupe_cluster_member_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_cluster_member_TROUPE_0_1'/>
    <var-decl name='troupe_cluster_members_TROUPE_0_1' type-id='type-id-1462' mangled-name='troupe_cluster_members_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_cluster_members_TROUPE_0_1'/>
    <var-decl name='troupe_cluster_oldest_TROUPE_0_1' type-id='type-id-1460' mangled-name='troupe_cluster_oldest_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_cluster_oldest_TROUPE_0_1'/>
    <var-decl name='troupe_cluster_self_TROUPE_0_1' type-id='type-id-1460' mangled-name='troupe_cluster_self_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_cluster_self_TROUPE_0_1'/>
    <var-decl name='troupe_cluster_subscribe_TROUPE_0_1' type-id='type-id-1310' mangled-name='troupe_cluster_subscribe_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_cluster_subscribe_TROUPE_0_1'/>
    <var-decl name='troupe_config_check_TROUPE_0_1' type-id='type-id-1352' mangled-name='troupe_config_check_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_config_check_TROUPE_0_1'/>
    <var-decl name='troupe_config_create_TROUPE_0_1' type-id='type-id-1354' mangled-name='troupe_config_create_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_config_create_TROUPE_0_1'/>
    <var-decl name='troupe_config_destroy_TROUPE_0_1' type-id='type-id-1590' mangled-name='troupe_config_destroy_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_config_destroy_TROUPE_0_1'/>
    <var-decl name='troupe_config_errors_TROUPE_0_1' type-id='type-id-675' mangled-name='troupe_config_errors_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_config_errors_TROUPE_0_1'/>
    <var-decl name='troupe_config_get_TROUPE_0_1' type-id='type-id-1173' mangled-name='troupe_config_get_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_config_get_TROUPE_0_1'/>
    <var-decl name='troupe_config_load_environment_TROUPE_0_1' type-id='type-id-1356' mangled-name='troupe_config_load_environment_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_config_load_environment_TROUPE_0_1'/>
    <var-decl name='troupe_config_load_file_TROUPE_0_1' type-id='type-id-1358' mangled-name='troupe_config_load_file_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_config_load_file_TROUPE_0_1'/>
    <var-decl name='troupe_config_load_text_TROUPE_0_1' type-id='type-id-1360' mangled-name='troupe_config_load_text_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_config_load_text_TROUPE_0_1'/>
    <var-decl name='troupe_config_node_options_TROUPE_0_1' type-id='type-id-832' mangled-name='troupe_config_node_options_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_config_node_options_TROUPE_0_1'/>
    <var-decl name='troupe_config_option_TROUPE_0_1' type-id='type-id-730' mangled-name='troupe_config_option_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_config_option_TROUPE_0_1'/>
    <var-decl name='troupe_config_serve_TROUPE_0_1' type-id='type-id-1362' mangled-name='troupe_config_serve_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_config_serve_TROUPE_0_1'/>
    <var-decl name='troupe_config_set_TROUPE_0_1' type-id='type-id-1364' mangled-name='troupe_config_set_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_config_set_TROUPE_0_1'/>
    <var-decl name='troupe_config_variable_TROUPE_0_1' type-id='type-id-1163' mangled-name='troupe_config_variable_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_config_variable_TROUPE_0_1'/>
    <var-decl name='troupe_config_warnings_TROUPE_0_1' type-id='type-id-675' mangled-name='troupe_config_warnings_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_config_warnings_TROUPE_0_1'/>
    <var-decl name='troupe_connect_TROUPE_0_1' type-id='type-id-1231' mangled-name='troupe_connect_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_connect_TROUPE_0_1'/>
    <var-decl name='troupe_connector_drain_TROUPE_0_1' type-id='type-id-1476' mangled-name='troupe_connector_drain_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_connector_drain_TROUPE_0_1'/>
    <var-decl name='troupe_connector_get_TROUPE_0_1' type-id='type-id-1472' mangled-name='troupe_connector_get_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_connector_get_TROUPE_0_1'/>
    <var-decl name='troupe_connector_state_name_TROUPE_0_1' type-id='type-id-685' mangled-name='troupe_connector_state_name_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_connector_state_name_TROUPE_0_1'/>
    <var-decl name='troupe_contract_compare_TROUPE_0_1' type-id='type-id-1175' mangled-name='troupe_contract_compare_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_contract_compare_TROUPE_0_1'/>
    <var-decl name='troupe_contract_describe_TROUPE_0_1' type-id='type-id-1177' mangled-name='troupe_contract_describe_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_contract_describe_TROUPE_0_1'/>
    <var-decl name='troupe_contract_destroy_TROUPE_0_1' type-id='type-id-1592' mangled-name='troupe_contract_destroy_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_contract_destroy_TROUPE_0_1'/>
    <var-decl name='troupe_contract_load_TROUPE_0_1' type-id='type-id-1528' mangled-name='troupe_contract_load_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_contract_load_TROUPE_0_1'/>
    <var-decl name='troupe_description_hash_TROUPE_0_1' type-id='type-id-1567' mangled-name='troupe_description_hash_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_description_hash_TROUPE_0_1'/>
    <var-decl name='troupe_dispatcher_TROUPE_0_1' type-id='type-id-1560' mangled-name='troupe_dispatcher_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_dispatcher_TROUPE_0_1'/>
    <var-decl name='troupe_drop_text_TROUPE_0_1' type-id='type-id-687' mangled-name='troupe_drop_text_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_drop_text_TROUPE_0_1'/>
    <var-decl name='troupe_endpoint_open_TROUPE_0_1' type-id='type-id-1442' mangled-name='troupe_endpoint_open_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_endpoint_open_TROUPE_0_1'/>
    <var-decl name='troupe_err_name_TROUPE_0_1' type-id='type-id-689' mangled-name='troupe_err_name_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_err_name_TROUPE_0_1'/>
    <var-decl name='troupe_err_text_TROUPE_0_1' type-id='type-id-689' mangled-name='troupe_err_text_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_err_text_TROUPE_0_1'/>
    <var-decl name='troupe_events_subscribe_TROUPE_0_1' type-id='type-id-1310' mangled-name='troupe_events_subscribe_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_events_subscribe_TROUPE_0_1'/>
    <var-decl name='troupe_exchange_answer_header_TROUPE_0_1' type-id='type-id-1546' mangled-name='troupe_exchange_answer_header_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_exchange_answer_header_TROUPE_0_1'/>
    <var-decl name='troupe_exchange_header_TROUPE_0_1' type-id='type-id-1546' mangled-name='troupe_exchange_header_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_exchange_header_TROUPE_0_1'/>
    <var-decl name='troupe_exchange_set_answer_header_TROUPE_0_1' type-id='type-id-1366' mangled-name='troupe_exchange_set_answer_header_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_exchange_set_answer_header_TROUPE_0_1'/>
    <var-decl name='troupe_exchange_set_attempts_max_TROUPE_0_1' type-id='type-id-1368' mangled-name='troupe_exchange_set_attempts_max_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_exchange_set_attempts_max_TROUPE_0_1'/>
    <var-decl name='troupe_exchange_set_header_TROUPE_0_1' type-id='type-id-1366' mangled-name='troupe_exchange_set_header_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_exchange_set_header_TROUPE_0_1'/>
    <var-decl name='troupe_forward_TROUPE_0_1' type-id='type-id-1274' mangled-name='troupe_forward_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_forward_TROUPE_0_1'/>
    <var-decl name='troupe_guest_header_TROUPE_0_1' type-id='type-id-1548' mangled-name='troupe_guest_header_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_guest_header_TROUPE_0_1'/>
    <var-decl name='troupe_handler_get_TROUPE_0_1' type-id='type-id-1205' mangled-name='troupe_handler_get_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_handler_get_TROUPE_0_1'/>
    <var-decl name='troupe_history_append_TROUPE_0_1' type-id='type-id-1290' mangled-name='troupe_history_append_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_history_append_TROUPE_0_1'/>
    <var-decl name='troupe_history_read_TROUPE_0_1' type-id='type-id-650' mangled-name='troupe_history_read_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_history_read_TROUPE_0_1'/>
    <var-decl name='troupe_history_stats_TROUPE_0_1' type-id='type-id-1458' mangled-name='troupe_history_stats_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_history_stats_TROUPE_0_1'/>
    <var-decl name='troupe_history_subscribe_TROUPE_0_1' type-id='type-id-1288' mangled-name='troupe_history_subscribe_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_history_subscribe_TROUPE_0_1'/>
    <var-decl name='troupe_hold_TROUPE_0_1' type-id='type-id-1310' mangled-name='troupe_hold_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hold_TROUPE_0_1'/>
    <var-decl name='troupe_http_cookie_TROUPE_0_1' type-id='type-id-1552' mangled-name='troupe_http_cookie_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_http_cookie_TROUPE_0_1'/>
    <var-decl name='troupe_http_header_TROUPE_0_1' type-id='type-id-1552' mangled-name='troupe_http_header_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_http_header_TROUPE_0_1'/>
    <var-decl name='troupe_http_path_TROUPE_0_1' type-id='type-id-1550' mangled-name='troupe_http_path_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_http_path_TROUPE_0_1'/>
    <var-decl name='troupe_http_query_TROUPE_0_1' type-id='type-id-1552' mangled-name='troupe_http_query_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_http_query_TROUPE_0_1'/>
    <var-decl name='troupe_hub_admit_TROUPE_0_1' type-id='type-id-1387' mangled-name='troupe_hub_admit_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_admit_TROUPE_0_1'/>
    <var-decl name='troupe_hub_answer_TROUPE_0_1' type-id='type-id-1393' mangled-name='troupe_hub_answer_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_answer_TROUPE_0_1'/>
    <var-decl name='troupe_hub_broadcast_TROUPE_0_1' type-id='type-id-1260' mangled-name='troupe_hub_broadcast_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_broadcast_TROUPE_0_1'/>
    <var-decl name='troupe_hub_broadcast_confirmed_TROUPE_0_1' type-id='type-id-1262' mangled-name='troupe_hub_broadcast_confirmed_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_broadcast_confirmed_TROUPE_0_1'/>
    <var-decl name='troupe_hub_client_ask_TROUPE_0_1' type-id='type-id-1258' mangled-name='troupe_hub_client_ask_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_client_ask_TROUPE_0_1'/>
    <var-decl name='troupe_hub_client_begin_TROUPE_0_1' type-id='type-id-1372' mangled-name='troupe_hub_client_begin_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_client_begin_TROUPE_0_1'/>
    <var-decl name='troupe_hub_client_call_TROUPE_0_1' type-id='type-id-1370' mangled-name='troupe_hub_client_call_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_client_call_TROUPE_0_1'/>
    <var-decl name='troupe_hub_client_close_TROUPE_0_1' type-id='type-id-1596' mangled-name='troupe_hub_client_close_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_client_close_TROUPE_0_1'/>
    <var-decl name='troupe_hub_client_dispose_TROUPE_0_1' type-id='type-id-1594' mangled-name='troupe_hub_client_dispose_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_client_dispose_TROUPE_0_1'/>
    <var-decl name='troupe_hub_client_get_TROUPE_0_1' type-id='type-id-1374' mangled-name='troupe_hub_client_get_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_client_get_TROUPE_0_1'/>
    <var-decl name='troupe_hub_client_next_TROUPE_0_1' type-id='type-id-1376' mangled-name='troupe_hub_client_next_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_client_next_TROUPE_0_1'/>
    <var-decl name='troupe_hub_client_open_TROUPE_0_1' type-id='type-id-1444' mangled-name='troupe_hub_client_open_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_client_open_TROUPE_0_1'/>
    <var-decl name='troupe_hub_connection_id_TROUPE_0_1' type-id='type-id-1556' mangled-name='troupe_hub_connection_id_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_connection_id_TROUPE_0_1'/>
    <var-decl name='troupe_hub_defer_TROUPE_0_1' type-id='type-id-1389' mangled-name='troupe_hub_defer_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_defer_TROUPE_0_1'/>
    <var-decl name='troupe_hub_event_free_TROUPE_0_1' type-id='type-id-1598' mangled-name='troupe_hub_event_free_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_event_free_TROUPE_0_1'/>
    <var-decl name='troupe_hub_fail_TROUPE_0_1' type-id='type-id-1391' mangled-name='troupe_hub_fail_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_fail_TROUPE_0_1'/>
    <var-decl name='troupe_hub_find_TROUPE_0_1' type-id='type-id-1400' mangled-name='troupe_hub_find_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_find_TROUPE_0_1'/>
    <var-decl name='troupe_hub_get_TROUPE_0_1' type-id='type-id-1181' mangled-name='troupe_hub_get_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_get_TROUPE_0_1'/>
    <var-decl name='troupe_hub_is_member_TROUPE_0_1' type-id='type-id-661' mangled-name='troupe_hub_is_member_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_is_member_TROUPE_0_1'/>
    <var-decl name='troupe_hub_join_TROUPE_0_1' type-id='type-id-1286' mangled-name='troupe_hub_join_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_join_TROUPE_0_1'/>
    <var-decl name='troupe_hub_leave_TROUPE_0_1' type-id='type-id-1286' mangled-name='troupe_hub_leave_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_leave_TROUPE_0_1'/>
    <var-decl name='troupe_hub_listen_TROUPE_0_1' type-id='type-id-1402' mangled-name='troupe_hub_listen_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_listen_TROUPE_0_1'/>
    <var-decl name='troupe_hub_notify_TROUPE_0_1' type-id='type-id-1223' mangled-name='troupe_hub_notify_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_notify_TROUPE_0_1'/>
    <var-decl name='troupe_hub_of_TROUPE_0_1' type-id='type-id-1021' mangled-name='troupe_hub_of_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_of_TROUPE_0_1'/>
    <var-decl name='troupe_hub_open_TROUPE_0_1' type-id='type-id-1446' mangled-name='troupe_hub_open_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_open_TROUPE_0_1'/>
    <var-decl name='troupe_hub_post_TROUPE_0_1' type-id='type-id-1396' mangled-name='troupe_hub_post_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_post_TROUPE_0_1'/>
    <var-decl name='troupe_hub_presence_event_TROUPE_0_1' type-id='type-id-778' mangled-name='troupe_hub_presence_event_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_presence_event_TROUPE_0_1'/>
    <var-decl name='troupe_hub_presence_get_TROUPE_0_1' type-id='type-id-1404' mangled-name='troupe_hub_presence_get_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_presence_get_TROUPE_0_1'/>
    <var-decl name='troupe_hub_presence_list_TROUPE_0_1' type-id='type-id-1412' mangled-name='troupe_hub_presence_list_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_presence_list_TROUPE_0_1'/>
    <var-decl name='troupe_hub_presence_unwatch_TROUPE_0_1' type-id='type-id-1406' mangled-name='troupe_hub_presence_unwatch_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_presence_unwatch_TROUPE_0_1'/>
    <var-decl name='troupe_hub_presence_watch_TROUPE_0_1' type-id='type-id-1408' mangled-name='troupe_hub_presence_watch_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_presence_watch_TROUPE_0_1'/>
    <var-decl name='troupe_hub_probe_call_TROUPE_0_1' type-id='type-id-1380' mangled-name='troupe_hub_probe_call_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_probe_call_TROUPE_0_1'/>
    <var-decl name='troupe_hub_probe_close_TROUPE_0_1' type-id='type-id-1600' mangled-name='troupe_hub_probe_close_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_probe_close_TROUPE_0_1'/>
    <var-decl name='troupe_hub_probe_next_TROUPE_0_1' type-id='type-id-1382' mangled-name='troupe_hub_probe_next_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_probe_next_TROUPE_0_1'/>
    <var-decl name='troupe_hub_probe_open_TROUPE_0_1' type-id='type-id-1398' mangled-name='troupe_hub_probe_open_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_probe_open_TROUPE_0_1'/>
    <var-decl name='troupe_hub_probe_ref_TROUPE_0_1' type-id='type-id-1538' mangled-name='troupe_hub_probe_ref_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_probe_ref_TROUPE_0_1'/>
    <var-decl name='troupe_hub_probe_send_TROUPE_0_1' type-id='type-id-1378' mangled-name='troupe_hub_probe_send_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_probe_send_TROUPE_0_1'/>
    <var-decl name='troupe_hub_receipt_TROUPE_0_1' type-id='type-id-784' mangled-name='troupe_hub_receipt_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_receipt_TROUPE_0_1'/>
    <var-decl name='troupe_hub_refresh_TROUPE_0_1' type-id='type-id-1410' mangled-name='troupe_hub_refresh_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_refresh_TROUPE_0_1'/>
    <var-decl name='troupe_hub_reject_TROUPE_0_1' type-id='type-id-1385' mangled-name='troupe_hub_reject_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_reject_TROUPE_0_1'/>
    <var-decl name='troupe_hub_reply_fini_TROUPE_0_1' type-id='type-id-1602' mangled-name='troupe_hub_reply_fini_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_reply_fini_TROUPE_0_1'/>
    <var-decl name='troupe_hub_resume_TROUPE_0_1' type-id='type-id-1017' mangled-name='troupe_hub_resume_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_resume_TROUPE_0_1'/>
    <var-decl name='troupe_hub_session_TROUPE_0_1' type-id='type-id-791' mangled-name='troupe_hub_session_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_session_TROUPE_0_1'/>
    <var-decl name='troupe_hub_state_TROUPE_0_1' type-id='type-id-1649' mangled-name='troupe_hub_state_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_hub_state_TROUPE_0_1'/>
    <var-decl name='troupe_inbox_ask_TROUPE_0_1' type-id='type-id-1416' mangled-name='troupe_inbox_ask_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_inbox_ask_TROUPE_0_1'/>
    <var-decl name='troupe_inbox_close_TROUPE_0_1' type-id='type-id-1604' mangled-name='troupe_inbox_close_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_inbox_close_TROUPE_0_1'/>
    <var-decl name='troupe_inbox_fd_TROUPE_0_1' type-id='type-id-893' mangled-name='troupe_inbox_fd_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_inbox_fd_TROUPE_0_1'/>
    <var-decl name='troupe_inbox_open_TROUPE_0_1' type-id='type-id-1448' mangled-name='troupe_inbox_open_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_inbox_open_TROUPE_0_1'/>
    <var-decl name='troupe_inbox_receive_TROUPE_0_1' type-id='type-id-1418' mangled-name='troupe_inbox_receive_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_inbox_receive_TROUPE_0_1'/>
    <var-decl name='troupe_inbox_ref_TROUPE_0_1' type-id='type-id-1540' mangled-name='troupe_inbox_ref_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_inbox_ref_TROUPE_0_1'/>
    <var-decl name='troupe_inbox_tell_TROUPE_0_1' type-id='type-id-1414' mangled-name='troupe_inbox_tell_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_inbox_tell_TROUPE_0_1'/>
    <var-decl name='troupe_is_inside_TROUPE_0_1' type-id='type-id-648' mangled-name='troupe_is_inside_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_is_inside_TROUPE_0_1'/>
    <var-decl name='troupe_key_generate_TROUPE_0_1' type-id='type-id-1161' mangled-name='troupe_key_generate_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_key_generate_TROUPE_0_1'/>
    <var-decl name='troupe_kill_TROUPE_0_1' type-id='type-id-1575' mangled-name='troupe_kill_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_kill_TROUPE_0_1'/>
    <var-decl name='troupe_layout_check_TROUPE_0_1' type-id='type-id-1187' mangled-name='troupe_layout_check_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_layout_check_TROUPE_0_1'/>
    <var-decl name='troupe_layout_copy_TROUPE_0_1' type-id='type-id-1193' mangled-name='troupe_layout_copy_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_layout_copy_TROUPE_0_1'/>
    <var-decl name='troupe_layout_free_TROUPE_0_1' type-id='type-id-136' mangled-name='troupe_layout_free_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_layout_free_TROUPE_0_1'/>
    <var-decl name='troupe_layout_pack_TROUPE_0_1' type-id='type-id-1195' mangled-name='troupe_layout_pack_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_layout_pack_TROUPE_0_1'/>
    <var-decl name='troupe_layout_pack_json_TROUPE_0_1' type-id='type-id-1185' mangled-name='troupe_layout_pack_json_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_layout_pack_json_TROUPE_0_1'/>
    <var-decl name='troupe_layout_print_TROUPE_0_1' type-id='type-id-677' mangled-name='troupe_layout_print_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_layout_print_TROUPE_0_1'/>
    <var-decl name='troupe_layout_unpack_TROUPE_0_1' type-id='type-id-1189' mangled-name='troupe_layout_unpack_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_layout_unpack_TROUPE_0_1'/>
    <var-decl name='troupe_layout_unpack_copy_TROUPE_0_1' type-id='type-id-1191' mangled-name='troupe_layout_unpack_copy_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_layout_unpack_copy_TROUPE_0_1'/>
    <var-decl name='troupe_layout_unpack_json_TROUPE_0_1' type-id='type-id-1183' mangled-name='troupe_layout_unpack_json_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_layout_unpack_json_TROUPE_0_1'/>
    <var-decl name='troupe_layout_weigh_TROUPE_0_1' type-id='type-id-641' mangled-name='troupe_layout_weigh_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_layout_weigh_TROUPE_0_1'/>
    <var-decl name='troupe_letter_free_TROUPE_0_1' type-id='type-id-1607' mangled-name='troupe_letter_free_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_letter_free_TROUPE_0_1'/>
    <var-decl name='troupe_letter_message_TROUPE_0_1' type-id='type-id-821' mangled-name='troupe_letter_message_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_letter_message_TROUPE_0_1'/>
    <var-decl name='troupe_listen_TROUPE_0_1' type-id='type-id-1233' mangled-name='troupe_listen_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_listen_TROUPE_0_1'/>
    <var-decl name='troupe_listener_count_TROUPE_0_1' type-id='type-id-1480' mangled-name='troupe_listener_count_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_listener_count_TROUPE_0_1'/>
    <var-decl name='troupe_listener_drain_TROUPE_0_1' type-id='type-id-1478' mangled-name='troupe_listener_drain_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_listener_drain_TROUPE_0_1'/>
    <var-decl name='troupe_listener_get_TROUPE_0_1' type-id='type-id-1474' mangled-name='troupe_listener_get_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_listener_get_TROUPE_0_1'/>
    <var-decl name='troupe_listener_renew_tls_TROUPE_0_1' type-id='type-id-1470' mangled-name='troupe_listener_renew_tls_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_listener_renew_tls_TROUPE_0_1'/>
    <var-decl name='troupe_log_format_json_TROUPE_0_1' type-id='type-id-1157' mangled-name='troupe_log_format_json_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_log_format_json_TROUPE_0_1'/>
    <var-decl name='troupe_log_format_text_TROUPE_0_1' type-id='type-id-1157' mangled-name='troupe_log_format_text_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_log_format_text_TROUPE_0_1'/>
    <var-decl name='troupe_log_level_name_TROUPE_0_1' type-id='type-id-691' mangled-name='troupe_log_level_name_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_log_level_name_TROUPE_0_1'/>
    <var-decl name='troupe_log_level_parse_TROUPE_0_1' type-id='type-id-1165' mangled-name='troupe_log_level_parse_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_log_level_parse_TROUPE_0_1'/>
    <var-decl name='troupe_log_room_name_TROUPE_0_1' type-id='type-id-693' mangled-name='troupe_log_room_name_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_log_room_name_TROUPE_0_1'/>
    <var-decl name='troupe_log_room_parse_TROUPE_0_1' type-id='type-id-1167' mangled-name='troupe_log_room_parse_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_log_room_parse_TROUPE_0_1'/>
    <var-decl name='troupe_lookup_TROUPE_0_1' type-id='type-id-1221' mangled-name='troupe_lookup_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_lookup_TROUPE_0_1'/>
    <var-decl name='troupe_lookup_at_TROUPE_0_1' type-id='type-id-1227' mangled-name='troupe_lookup_at_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_lookup_at_TROUPE_0_1'/>
    <var-decl name='troupe_member_event_name_TROUPE_0_1' type-id='type-id-695' mangled-name='troupe_member_event_name_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_member_event_name_TROUPE_0_1'/>
    <var-decl name='troupe_member_has_role_TROUPE_0_1' type-id='type-id-655' mangled-name='troupe_member_has_role_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_member_has_role_TROUPE_0_1'/>
    <var-decl name='troupe_member_state_name_TROUPE_0_1' type-id='type-id-697' mangled-name='troupe_member_state_name_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_member_state_name_TROUPE_0_1'/>
    <var-decl name='troupe_memory_free_TROUPE_0_1' type-id='type-id-1609' mangled-name='troupe_memory_free_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_memory_free_TROUPE_0_1'/>
    <var-decl name='troupe_memory_take_TROUPE_0_1' type-id='type-id-1424' mangled-name='troupe_memory_take_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_memory_take_TROUPE_0_1'/>
    <var-decl name='troupe_message_topic_TROUPE_0_1' type-id='type-id-1268' mangled-name='troupe_message_topic_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_message_topic_TROUPE_0_1'/>
    <var-decl name='troupe_node_address_TROUPE_0_1' type-id='type-id-679' mangled-name='troupe_node_address_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_node_address_TROUPE_0_1'/>
    <var-decl name='troupe_node_cluster_TROUPE_0_1' type-id='type-id-679' mangled-name='troupe_node_cluster_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_node_cluster_TROUPE_0_1'/>
    <var-decl name='troupe_node_connect_TROUPE_0_1' type-id='type-id-1440' mangled-name='troupe_node_connect_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_node_connect_TROUPE_0_1'/>
    <var-decl name='troupe_node_create_TROUPE_0_1' type-id='type-id-1197' mangled-name='troupe_node_create_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_node_create_TROUPE_0_1'/>
    <var-decl name='troupe_node_destroy_TROUPE_0_1' type-id='type-id-1611' mangled-name='troupe_node_destroy_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_node_destroy_TROUPE_0_1'/>
    <var-decl name='troupe_node_is_up_TROUPE_0_1' type-id='type-id-657' mangled-name='troupe_node_is_up_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_node_is_up_TROUPE_0_1'/>
    <var-decl name='troupe_node_leave_TROUPE_0_1' type-id='type-id-1426' mangled-name='troupe_node_leave_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_node_leave_TROUPE_0_1'/>
    <var-decl name='troupe_node_listen_TROUPE_0_1' type-id='type-id-1450' mangled-name='troupe_node_listen_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_node_listen_TROUPE_0_1'/>
    <var-decl name='troupe_node_lookup_TROUPE_0_1' type-id='type-id-1432' mangled-name='troupe_node_lookup_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_node_lookup_TROUPE_0_1'/>
    <var-decl name='troupe_node_spawn_TROUPE_0_1' type-id='type-id-1438' mangled-name='troupe_node_spawn_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_node_spawn_TROUPE_0_1'/>
    <var-decl name='troupe_node_start_TROUPE_0_1' type-id='type-id-1426' mangled-name='troupe_node_start_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_node_start_TROUPE_0_1'/>
    <var-decl name='troupe_node_state_TROUPE_0_1' type-id='type-id-1534' mangled-name='troupe_node_state_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_node_state_TROUPE_0_1'/>
    <var-decl name='troupe_node_state_name_TROUPE_0_1' type-id='type-id-699' mangled-name='troupe_node_state_name_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_node_state_name_TROUPE_0_1'/>
    <var-decl name='troupe_node_stats_TROUPE_0_1' type-id='type-id-1494' mangled-name='troupe_node_stats_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_node_stats_TROUPE_0_1'/>
    <var-decl name='troupe_node_stop_TROUPE_0_1' type-id='type-id-1492' mangled-name='troupe_node_stop_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_node_stop_TROUPE_0_1'/>
    <var-decl name='troupe_node_uid_TROUPE_0_1' type-id='type-id-1565' mangled-name='troupe_node_uid_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_node_uid_TROUPE_0_1'/>
    <var-decl name='troupe_node_wait_up_TROUPE_0_1' type-id='type-id-1492' mangled-name='troupe_node_wait_up_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_node_wait_up_TROUPE_0_1'/>
    <var-decl name='troupe_now_TROUPE_0_1' type-id='type-id-1153' mangled-name='troupe_now_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_now_TROUPE_0_1'/>
    <var-decl name='troupe_offload_TROUPE_0_1' type-id='type-id-1308' mangled-name='troupe_offload_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_offload_TROUPE_0_1'/>
    <var-decl name='troupe_outcome_name_TROUPE_0_1' type-id='type-id-701' mangled-name='troupe_outcome_name_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_outcome_name_TROUPE_0_1'/>
    <var-decl name='troupe_parent_TROUPE_0_1' type-id='type-id-1536' mangled-name='troupe_parent_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_parent_TROUPE_0_1'/>
    <var-decl name='troupe_path_TROUPE_0_1' type-id='type-id-1171' mangled-name='troupe_path_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_path_TROUPE_0_1'/>
    <var-decl name='troupe_poison_TROUPE_0_1' type-id='type-id-1575' mangled-name='troupe_poison_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_poison_TROUPE_0_1'/>
    <var-decl name='troupe_port_close_TROUPE_0_1' type-id='type-id-1622' mangled-name='troupe_port_close_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_port_close_TROUPE_0_1'/>
    <var-decl name='troupe_port_kill_TROUPE_0_1' type-id='type-id-1624' mangled-name='troupe_port_kill_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_port_kill_TROUPE_0_1'/>
    <var-decl name='troupe_port_open_TROUPE_0_1' type-id='type-id-1464' mangled-name='troupe_port_open_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_port_open_TROUPE_0_1'/>
    <var-decl name='troupe_port_poison_TROUPE_0_1' type-id='type-id-1624' mangled-name='troupe_port_poison_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_port_poison_TROUPE_0_1'/>
    <var-decl name='troupe_port_tell_TROUPE_0_1' type-id='type-id-1502' mangled-name='troupe_port_tell_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_port_tell_TROUPE_0_1'/>
    <var-decl name='troupe_protocol_add_TROUPE_0_1' type-id='type-id-1506' mangled-name='troupe_protocol_add_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_protocol_add_TROUPE_0_1'/>
    <var-decl name='troupe_protocol_body_TROUPE_0_1' type-id='type-id-1242' mangled-name='troupe_protocol_body_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_protocol_body_TROUPE_0_1'/>
    <var-decl name='troupe_protocol_build_TROUPE_0_1' type-id='type-id-1504' mangled-name='troupe_protocol_build_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_protocol_build_TROUPE_0_1'/>
    <var-decl name='troupe_protocol_create_TROUPE_0_1' type-id='type-id-1199' mangled-name='troupe_protocol_create_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_protocol_create_TROUPE_0_1'/>
    <var-decl name='troupe_protocol_destroy_TROUPE_0_1' type-id='type-id-1626' mangled-name='troupe_protocol_destroy_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_protocol_destroy_TROUPE_0_1'/>
    <var-decl name='troupe_protocol_dispatch_TROUPE_0_1' type-id='type-id-1201' mangled-name='troupe_protocol_dispatch_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_protocol_dispatch_TROUPE_0_1'/>
    <var-decl name='troupe_protocol_get_TROUPE_0_1' type-id='type-id-1203' mangled-name='troupe_protocol_get_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_protocol_get_TROUPE_0_1'/>
    <var-decl name='troupe_protocol_problem_TROUPE_0_1' type-id='type-id-681' mangled-name='troupe_protocol_problem_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_protocol_problem_TROUPE_0_1'/>
    <var-decl name='troupe_protocol_refuse_TROUPE_0_1' type-id='type-id-1421' mangled-name='troupe_protocol_refuse_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_protocol_refuse_TROUPE_0_1'/>
    <var-decl name='troupe_protocol_send_TROUPE_0_1' type-id='type-id-1240' mangled-name='troupe_protocol_send_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_protocol_send_TROUPE_0_1'/>
    <var-decl name='troupe_protocol_send_json_TROUPE_0_1' type-id='type-id-1238' mangled-name='troupe_protocol_send_json_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_protocol_send_json_TROUPE_0_1'/>
    <var-decl name='troupe_protocol_use_TROUPE_0_1' type-id='type-id-1508' mangled-name='troupe_protocol_use_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_protocol_use_TROUPE_0_1'/>
    <var-decl name='troupe_protocol_use_log_TROUPE_0_1' type-id='type-id-1510' mangled-name='troupe_protocol_use_log_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_protocol_use_log_TROUPE_0_1'/>
    <var-decl name='troupe_protocol_use_metrics_TROUPE_0_1' type-id='type-id-1504' mangled-name='troupe_protocol_use_metrics_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_protocol_use_metrics_TROUPE_0_1'/>
    <var-decl name='troupe_protocol_use_rate_TROUPE_0_1' type-id='type-id-1514' mangled-name='troupe_protocol_use_rate_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_protocol_use_rate_TROUPE_0_1'/>
    <var-decl name='troupe_protocol_use_states_TROUPE_0_1' type-id='type-id-1512' mangled-name='troupe_protocol_use_states_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_protocol_use_states_TROUPE_0_1'/>
    <var-decl name='troupe_proxy_ask_TROUPE_0_1' type-id='type-id-1244' mangled-name='troupe_proxy_ask_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_proxy_ask_TROUPE_0_1'/>
    <var-decl name='troupe_proxy_begin_TROUPE_0_1' type-id='type-id-1213' mangled-name='troupe_proxy_begin_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_proxy_begin_TROUPE_0_1'/>
    <var-decl name='troupe_proxy_call_TROUPE_0_1' type-id='type-id-1211' mangled-name='troupe_proxy_call_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_proxy_call_TROUPE_0_1'/>
    <var-decl name='troupe_proxy_close_TROUPE_0_1' type-id='type-id-1628' mangled-name='troupe_proxy_close_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_proxy_close_TROUPE_0_1'/>
    <var-decl name='troupe_proxy_open_TROUPE_0_1' type-id='type-id-1452' mangled-name='troupe_proxy_open_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_proxy_open_TROUPE_0_1'/>
    <var-decl name='troupe_proxy_send_TROUPE_0_1' type-id='type-id-1209' mangled-name='troupe_proxy_send_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_proxy_send_TROUPE_0_1'/>
    <var-decl name='troupe_proxy_stats_TROUPE_0_1' type-id='type-id-1618' mangled-name='troupe_proxy_stats_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_proxy_stats_TROUPE_0_1'/>
    <var-decl name='troupe_proxy_wait_TROUPE_0_1' type-id='type-id-1516' mangled-name='troupe_proxy_wait_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_proxy_wait_TROUPE_0_1'/>
    <var-decl name='troupe_publish_TROUPE_0_1' type-id='type-id-1300' mangled-name='troupe_publish_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_publish_TROUPE_0_1'/>
    <var-decl name='troupe_publish_confirmed_TROUPE_0_1' type-id='type-id-1292' mangled-name='troupe_publish_confirmed_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_publish_confirmed_TROUPE_0_1'/>
    <var-decl name='troupe_publish_name_TROUPE_0_1' type-id='type-id-1331' mangled-name='troupe_publish_name_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_publish_name_TROUPE_0_1'/>
    <var-decl name='troupe_publish_shared_TROUPE_0_1' type-id='type-id-1296' mangled-name='troupe_publish_shared_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_publish_shared_TROUPE_0_1'/>
    <var-decl name='troupe_publish_to_groups_TROUPE_0_1' type-id='type-id-1298' mangled-name='troupe_publish_to_groups_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_publish_to_groups_TROUPE_0_1'/>
    <var-decl name='troupe_pubsub_stats_TROUPE_0_1' type-id='type-id-1466' mangled-name='troupe_pubsub_stats_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_pubsub_stats_TROUPE_0_1'/>
    <var-decl name='troupe_put_TROUPE_0_1' type-id='type-id-1248' mangled-name='troupe_put_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_put_TROUPE_0_1'/>
    <var-decl name='troupe_receive_timeout_TROUPE_0_1' type-id='type-id-1314' mangled-name='troupe_receive_timeout_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_receive_timeout_TROUPE_0_1'/>
    <var-decl name='troupe_redis_create_TROUPE_0_1' type-id='type-id-1207' mangled-name='troupe_redis_create_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_redis_create_TROUPE_0_1'/>
    <var-decl name='troupe_ref_format_TROUPE_0_1' type-id='type-id-703' mangled-name='troupe_ref_format_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_ref_format_TROUPE_0_1'/>
    <var-decl name='troupe_ref_parse_TROUPE_0_1' type-id='type-id-1169' mangled-name='troupe_ref_parse_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_ref_parse_TROUPE_0_1'/>
    <var-decl name='troupe_release_TROUPE_0_1' type-id='type-id-1572' mangled-name='troupe_release_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_release_TROUPE_0_1'/>
    <var-decl name='troupe_remove_TROUPE_0_1' type-id='type-id-1248' mangled-name='troupe_remove_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_remove_TROUPE_0_1'/>
    <var-decl name='troupe_reply_TROUPE_0_1' type-id='type-id-1304' mangled-name='troupe_reply_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_reply_TROUPE_0_1'/>
    <var-decl name='troupe_result_free_TROUPE_0_1' type-id='type-id-1630' mangled-name='troupe_result_free_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_result_free_TROUPE_0_1'/>
    <var-decl name='troupe_result_header_TROUPE_0_1' type-id='type-id-1554' mangled-name='troupe_result_header_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_result_header_TROUPE_0_1'/>
    <var-decl name='troupe_router_add_TROUPE_0_1' type-id='type-id-1278' mangled-name='troupe_router_add_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_router_add_TROUPE_0_1'/>
    <var-decl name='troupe_router_remove_TROUPE_0_1' type-id='type-id-1278' mangled-name='troupe_router_remove_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_router_remove_TROUPE_0_1'/>
    <var-decl name='troupe_router_spawn_TROUPE_0_1' type-id='type-id-1246' mangled-name='troupe_router_spawn_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_router_spawn_TROUPE_0_1'/>
    <var-decl name='troupe_self_TROUPE_0_1' type-id='type-id-1536' mangled-name='troupe_self_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_self_TROUPE_0_1'/>
    <var-decl name='troupe_send_TROUPE_0_1' type-id='type-id-1219' mangled-name='troupe_send_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_send_TROUPE_0_1'/>
    <var-decl name='troupe_send_all_TROUPE_0_1' type-id='type-id-1217' mangled-name='troupe_send_all_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_send_all_TROUPE_0_1'/>
    <var-decl name='troupe_sender_TROUPE_0_1' type-id='type-id-1536' mangled-name='troupe_sender_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_sender_TROUPE_0_1'/>
    <var-decl name='troupe_serve_TROUPE_0_1' type-id='type-id-1454' mangled-name='troupe_serve_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_serve_TROUPE_0_1'/>
    <var-decl name='troupe_service_describe_TROUPE_0_1' type-id='type-id-1484' mangled-name='troupe_service_describe_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_service_describe_TROUPE_0_1'/>
    <var-decl name='troupe_service_dump_TROUPE_0_1' type-id='type-id-1430' mangled-name='troupe_service_dump_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_service_dump_TROUPE_0_1'/>
    <var-decl name='troupe_service_stats_TROUPE_0_1' type-id='type-id-1615' mangled-name='troupe_service_stats_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_service_stats_TROUPE_0_1'/>
    <var-decl name='troupe_services_TROUPE_0_1' type-id='type-id-1620' mangled-name='troupe_services_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_services_TROUPE_0_1'/>
    <var-decl name='troupe_session_attribute_TROUPE_0_1' type-id='type-id-1651' mangled-name='troupe_session_attribute_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_session_attribute_TROUPE_0_1'/>
    <var-decl name='troupe_session_close_TROUPE_0_1' type-id='type-id-1215' mangled-name='troupe_session_close_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_session_close_TROUPE_0_1'/>
    <var-decl name='troupe_session_confirm_TROUPE_0_1' type-id='type-id-1215' mangled-name='troupe_session_confirm_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_session_confirm_TROUPE_0_1'/>
    <var-decl name='troupe_session_end_name_TROUPE_0_1' type-id='type-id-705' mangled-name='troupe_session_end_name_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_session_end_name_TROUPE_0_1'/>
    <var-decl name='troupe_session_get_TROUPE_0_1' type-id='type-id-1264' mangled-name='troupe_session_get_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_session_get_TROUPE_0_1'/>
    <var-decl name='troupe_session_get_tls_TROUPE_0_1' type-id='type-id-1266' mangled-name='troupe_session_get_tls_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_session_get_tls_TROUPE_0_1'/>
    <var-decl name='troupe_session_send_TROUPE_0_1' type-id='type-id-1327' mangled-name='troupe_session_send_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_session_send_TROUPE_0_1'/>
    <var-decl name='troupe_session_send_latest_TROUPE_0_1' type-id='type-id-1318' mangled-name='troupe_session_send_latest_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_session_send_latest_TROUPE_0_1'/>
    <var-decl name='troupe_session_send_parts_TROUPE_0_1' type-id='type-id-1236' mangled-name='troupe_session_send_parts_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_session_send_parts_TROUPE_0_1'/>
    <var-decl name='troupe_session_send_shared_TROUPE_0_1' type-id='type-id-1256' mangled-name='troupe_session_send_shared_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_session_send_shared_TROUPE_0_1'/>
    <var-decl name='troupe_session_shut_TROUPE_0_1' type-id='type-id-1215' mangled-name='troupe_session_shut_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_session_shut_TROUPE_0_1'/>
    <var-decl name='troupe_sessions_visit_TROUPE_0_1' type-id='type-id-1482' mangled-name='troupe_sessions_visit_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_sessions_visit_TROUPE_0_1'/>
    <var-decl name='troupe_slot_cancel_TROUPE_0_1' type-id='type-id-1632' mangled-name='troupe_slot_cancel_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_slot_cancel_TROUPE_0_1'/>
    <var-decl name='troupe_slot_is_done_TROUPE_0_1' type-id='type-id-666' mangled-name='troupe_slot_is_done_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_slot_is_done_TROUPE_0_1'/>
    <var-decl name='troupe_slot_next_TROUPE_0_1' type-id='type-id-1522' mangled-name='troupe_slot_next_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_slot_next_TROUPE_0_1'/>
    <var-decl name='troupe_slot_take_TROUPE_0_1' type-id='type-id-1520' mangled-name='troupe_slot_take_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_slot_take_TROUPE_0_1'/>
    <var-decl name='troupe_slot_then_TROUPE_0_1' type-id='type-id-1634' mangled-name='troupe_slot_then_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_slot_then_TROUPE_0_1'/>
    <var-decl name='troupe_slots_wait_TROUPE_0_1' type-id='type-id-1518' mangled-name='troupe_slots_wait_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_slots_wait_TROUPE_0_1'/>
    <var-decl name='troupe_spawn_TROUPE_0_1' type-id='type-id-1229' mangled-name='troupe_spawn_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_spawn_TROUPE_0_1'/>
    <var-decl name='troupe_stash_TROUPE_0_1' type-id='type-id-1215' mangled-name='troupe_stash_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_stash_TROUPE_0_1'/>
    <var-decl name='troupe_stop_TROUPE_0_1' type-id='type-id-1572' mangled-name='troupe_stop_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_stop_TROUPE_0_1'/>
    <var-decl name='troupe_subscribe_TROUPE_0_1' type-id='type-id-1294' mangled-name='troupe_subscribe_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_subscribe_TROUPE_0_1'/>
    <var-decl name='troupe_subscribe_pattern_TROUPE_0_1' type-id='type-id-1329' mangled-name='troupe_subscribe_pattern_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_subscribe_pattern_TROUPE_0_1'/>
    <var-decl name='troupe_tell_TROUPE_0_1' type-id='type-id-1282' mangled-name='troupe_tell_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_tell_TROUPE_0_1'/>
    <var-decl name='troupe_tell_object_TROUPE_0_1' type-id='type-id-1280' mangled-name='troupe_tell_object_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_tell_object_TROUPE_0_1'/>
    <var-decl name='troupe_tell_selection_TROUPE_0_1' type-id='type-id-1225' mangled-name='troupe_tell_selection_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_tell_selection_TROUPE_0_1'/>
    <var-decl name='troupe_tell_shared_TROUPE_0_1' type-id='type-id-1276' mangled-name='troupe_tell_shared_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_tell_shared_TROUPE_0_1'/>
    <var-decl name='troupe_timer_cancel_TROUPE_0_1' type-id='type-id-664' mangled-name='troupe_timer_cancel_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_timer_cancel_TROUPE_0_1'/>
    <var-decl name='troupe_timer_cancel_all_TROUPE_0_1' type-id='type-id-1572' mangled-name='troupe_timer_cancel_all_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_timer_cancel_all_TROUPE_0_1'/>
    <var-decl name='troupe_timer_every_TROUPE_0_1' type-id='type-id-1316' mangled-name='troupe_timer_every_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_timer_every_TROUPE_0_1'/>
    <var-decl name='troupe_timer_is_active_TROUPE_0_1' type-id='type-id-652' mangled-name='troupe_timer_is_active_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_timer_is_active_TROUPE_0_1'/>
    <var-decl name='troupe_timer_once_TROUPE_0_1' type-id='type-id-1316' mangled-name='troupe_timer_once_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_timer_once_TROUPE_0_1'/>
    <var-decl name='troupe_topic_close_TROUPE_0_1' type-id='type-id-1613' mangled-name='troupe_topic_close_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_topic_close_TROUPE_0_1'/>
    <var-decl name='troupe_topic_count_TROUPE_0_1' type-id='type-id-1486' mangled-name='troupe_topic_count_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_topic_count_TROUPE_0_1'/>
    <var-decl name='troupe_topic_name_TROUPE_0_1' type-id='type-id-1488' mangled-name='troupe_topic_name_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_topic_name_TROUPE_0_1'/>
    <var-decl name='troupe_topic_open_TROUPE_0_1' type-id='type-id-1500' mangled-name='troupe_topic_open_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_topic_open_TROUPE_0_1'/>
    <var-decl name='troupe_topics_visit_TROUPE_0_1' type-id='type-id-1490' mangled-name='troupe_topics_visit_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_topics_visit_TROUPE_0_1'/>
    <var-decl name='troupe_type_find_TROUPE_0_1' type-id='type-id-1434' mangled-name='troupe_type_find_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_type_find_TROUPE_0_1'/>
    <var-decl name='troupe_type_name_TROUPE_0_1' type-id='type-id-683' mangled-name='troupe_type_name_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_type_name_TROUPE_0_1'/>
    <var-decl name='troupe_type_register_TROUPE_0_1' type-id='type-id-1456' mangled-name='troupe_type_register_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_type_register_TROUPE_0_1'/>
    <var-decl name='troupe_unbecome_TROUPE_0_1' type-id='type-id-1215' mangled-name='troupe_unbecome_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_unbecome_TROUPE_0_1'/>
    <var-decl name='troupe_unsent_name_TROUPE_0_1' type-id='type-id-707' mangled-name='troupe_unsent_name_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_unsent_name_TROUPE_0_1'/>
    <var-decl name='troupe_unstash_all_TROUPE_0_1' type-id='type-id-1572' mangled-name='troupe_unstash_all_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_unstash_all_TROUPE_0_1'/>
    <var-decl name='troupe_unsubscribe_TROUPE_0_1' type-id='type-id-1294' mangled-name='troupe_unsubscribe_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_unsubscribe_TROUPE_0_1'/>
    <var-decl name='troupe_unsubscribe_pattern_TROUPE_0_1' type-id='type-id-1329' mangled-name='troupe_unsubscribe_pattern_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_unsubscribe_pattern_TROUPE_0_1'/>
    <var-decl name='troupe_unwatch_TROUPE_0_1' type-id='type-id-1575' mangled-name='troupe_unwatch_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_unwatch_TROUPE_0_1'/>
    <var-decl name='troupe_version_number_TROUPE_0_1' type-id='type-id-891' mangled-name='troupe_version_number_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_version_number_TROUPE_0_1'/>
    <var-decl name='troupe_version_text_TROUPE_0_1' type-id='type-id-673' mangled-name='troupe_version_text_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_version_text_TROUPE_0_1'/>
    <var-decl name='troupe_watch_TROUPE_0_1' type-id='type-id-1274' mangled-name='troupe_watch_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_watch_TROUPE_0_1'/>
    <var-decl name='troupe_websocket_accept_TROUPE_0_1' type-id='type-id-1215' mangled-name='troupe_websocket_accept_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_websocket_accept_TROUPE_0_1'/>
    <var-decl name='troupe_websocket_close_TROUPE_0_1' type-id='type-id-1312' mangled-name='troupe_websocket_close_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_websocket_close_TROUPE_0_1'/>
    <var-decl name='troupe_websocket_get_TROUPE_0_1' type-id='type-id-1270' mangled-name='troupe_websocket_get_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_websocket_get_TROUPE_0_1'/>
    <var-decl name='troupe_websocket_refuse_TROUPE_0_1' type-id='type-id-1310' mangled-name='troupe_websocket_refuse_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_websocket_refuse_TROUPE_0_1'/>
    <var-decl name='troupe_websocket_request_TROUPE_0_1' type-id='type-id-760' mangled-name='troupe_websocket_request_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_websocket_request_TROUPE_0_1'/>
    <var-decl name='troupe_websocket_send_TROUPE_0_1' type-id='type-id-1304' mangled-name='troupe_websocket_send_TROUPE_0_1' visibility='default' elf-symbol-id='troupe_websocket_send_TROUPE_0_1'/>
    <var-decl name='type_troupe_actor_t' type-id='type-id-282' mangled-name='type_troupe_actor_t' visibility='default' elf-symbol-id='type_troupe_actor_t'/>
    <var-decl name='type_troupe_attribute_t' type-id='type-id-895' mangled-name='type_troupe_attribute_t' visibility='default' elf-symbol-id='type_troupe_attribute_t'/>
    <var-decl name='type_troupe_audience_info_t' type-id='type-id-896' mangled-name='type_troupe_audience_info_t' visibility='default' elf-symbol-id='type_troupe_audience_info_t'/>
    <var-decl name='type_troupe_audience_options_t' type-id='type-id-897' mangled-name='type_troupe_audience_options_t' visibility='default' elf-symbol-id='type_troupe_audience_options_t'/>
    <var-decl name='type_troupe_audience_t' type-id='type-id-898' mangled-name='type_troupe_audience_t' visibility='default' elf-symbol-id='type_troupe_audience_t'/>
    <var-decl name='type_troupe_backplane_drop_t' type-id='type-id-900' mangled-name='type_troupe_backplane_drop_t' visibility='default' elf-symbol-id='type_troupe_backplane_drop_t'/>
    <var-decl name='type_troupe_backplane_event_kind_t' type-id='type-id-901' mangled-name='type_troupe_backplane_event_kind_t' visibility='default' elf-symbol-id='type_troupe_backplane_event_kind_t'/>
    <var-decl name='type_troupe_backplane_event_t' type-id='type-id-902' mangled-name='type_troupe_backplane_event_t' visibility='default' elf-symbol-id='type_troupe_backplane_event_t'/>
    <var-decl name='type_troupe_backplane_host_t' type-id='type-id-903' mangled-name='type_troupe_backplane_host_t' visibility='default' elf-symbol-id='type_troupe_backplane_host_t'/>
    <var-decl name='type_troupe_backplane_info_t' type-id='type-id-904' mangled-name='type_troupe_backplane_info_t' visibility='default' elf-symbol-id='type_troupe_backplane_info_t'/>
    <var-decl name='type_troupe_backplane_policy_t' type-id='type-id-905' mangled-name='type_troupe_backplane_policy_t' visibility='default' elf-symbol-id='type_troupe_backplane_policy_t'/>
    <var-decl name='type_troupe_backplane_t' type-id='type-id-906' mangled-name='type_troupe_backplane_t' visibility='default' elf-symbol-id='type_troupe_backplane_t'/>
    <var-decl name='type_troupe_begin_fn' type-id='type-id-908' mangled-name='type_troupe_begin_fn' visibility='default' elf-symbol-id='type_troupe_begin_fn'/>
    <var-decl name='type_troupe_behavior_t' type-id='type-id-909' mangled-name='type_troupe_behavior_t' visibility='default' elf-symbol-id='type_troupe_behavior_t'/>
    <var-decl name='type_troupe_body_t' type-id='type-id-910' mangled-name='type_troupe_body_t' visibility='default' elf-symbol-id='type_troupe_body_t'/>
    <var-decl name='type_troupe_bytes_t' type-id='type-id-914' mangled-name='type_troupe_bytes_t' visibility='default' elf-symbol-id='type_troupe_bytes_t'/>
    <var-decl name='type_troupe_call_options_t' type-id='type-id-915' mangled-name='type_troupe_call_options_t' visibility='default' elf-symbol-id='type_troupe_call_options_t'/>
    <var-decl name='type_troupe_call_t' type-id='type-id-916' mangled-name='type_troupe_call_t' visibility='default' elf-symbol-id='type_troupe_call_t'/>
    <var-decl name='type_troupe_change_fn' type-id='type-id-919' mangled-name='type_troupe_change_fn' visibility='default' elf-symbol-id='type_troupe_change_fn'/>
    <var-decl name='type_troupe_change_t' type-id='type-id-920' mangled-name='type_troupe_change_t' visibility='default' elf-symbol-id='type_troupe_change_t'/>
    <var-decl name='type_troupe_check_fn' type-id='type-id-921' mangled-name='type_troupe_check_fn' visibility='default' elf-symbol-id='type_troupe_check_fn'/>
    <var-decl name='type_troupe_close_code_t' type-id='type-id-922' mangled-name='type_troupe_close_code_t' visibility='default' elf-symbol-id='type_troupe_close_code_t'/>
    <var-decl name='type_troupe_codec_t' type-id='type-id-923' mangled-name='type_troupe_codec_t' visibility='default' elf-symbol-id='type_troupe_codec_t'/>
    <var-decl name='type_troupe_config_option_t' type-id='type-id-924' mangled-name='type_troupe_config_option_t' visibility='default' elf-symbol-id='type_troupe_config_option_t'/>
    <var-decl name='type_troupe_config_source_t' type-id='type-id-925' mangled-name='type_troupe_config_source_t' visibility='default' elf-symbol-id='type_troupe_config_source_t'/>
    <var-decl name='type_troupe_config_t' type-id='type-id-926' mangled-name='type_troupe_config_t' visibility='default' elf-symbol-id='type_troupe_config_t'/>
    <var-decl name='type_troupe_confirm_options_t' type-id='type-id-928' mangled-name='type_troupe_confirm_options_t' visibility='default' elf-symbol-id='type_troupe_confirm_options_t'/>
    <var-decl name='type_troupe_connect_options_t' type-id='type-id-929' mangled-name='type_troupe_connect_options_t' visibility='default' elf-symbol-id='type_troupe_connect_options_t'/>
    <var-decl name='type_troupe_connector_info_t' type-id='type-id-930' mangled-name='type_troupe_connector_info_t' visibility='default' elf-symbol-id='type_troupe_connector_info_t'/>
    <var-decl name='type_troupe_connector_state_t' type-id='type-id-931' mangled-name='type_troupe_connector_state_t' visibility='default' elf-symbol-id='type_troupe_connector_state_t'/>
    <var-decl name='type_troupe_contract_t' type-id='type-id-932' mangled-name='type_troupe_contract_t' visibility='default' elf-symbol-id='type_troupe_contract_t'/>
    <var-decl name='type_troupe_datagram_drops_t' type-id='type-id-934' mangled-name='type_troupe_datagram_drops_t' visibility='default' elf-symbol-id='type_troupe_datagram_drops_t'/>
    <var-decl name='type_troupe_decode_fn' type-id='type-id-935' mangled-name='type_troupe_decode_fn' visibility='default' elf-symbol-id='type_troupe_decode_fn'/>
    <var-decl name='type_troupe_deflate_t' type-id='type-id-936' mangled-name='type_troupe_deflate_t' visibility='default' elf-symbol-id='type_troupe_deflate_t'/>
    <var-decl name='type_troupe_directive_t' type-id='type-id-937' mangled-name='type_troupe_directive_t' visibility='default' elf-symbol-id='type_troupe_directive_t'/>
    <var-decl name='type_troupe_done_fn' type-id='type-id-938' mangled-name='type_troupe_done_fn' visibility='default' elf-symbol-id='type_troupe_done_fn'/>
    <var-decl name='type_troupe_drop_t' type-id='type-id-939' mangled-name='type_troupe_drop_t' visibility='default' elf-symbol-id='type_troupe_drop_t'/>
    <var-decl name='type_troupe_due_event_t' type-id='type-id-940' mangled-name='type_troupe_due_event_t' visibility='default' elf-symbol-id='type_troupe_due_event_t'/>
    <var-decl name='type_troupe_due_fn' type-id='type-id-941' mangled-name='type_troupe_due_fn' visibility='default' elf-symbol-id='type_troupe_due_fn'/>
    <var-decl name='type_troupe_due_t' type-id='type-id-942' mangled-name='type_troupe_due_t' visibility='default' elf-symbol-id='type_troupe_due_t'/>
    <var-decl name='type_troupe_encode_fn' type-id='type-id-943' mangled-name='type_troupe_encode_fn' visibility='default' elf-symbol-id='type_troupe_encode_fn'/>
    <var-decl name='type_troupe_end_fn' type-id='type-id-944' mangled-name='type_troupe_end_fn' visibility='default' elf-symbol-id='type_troupe_end_fn'/>
    <var-decl name='type_troupe_endpoint_options_t' type-id='type-id-945' mangled-name='type_troupe_endpoint_options_t' visibility='default' elf-symbol-id='type_troupe_endpoint_options_t'/>
    <var-decl name='type_troupe_err_t' type-id='type-id-946' mangled-name='type_troupe_err_t' visibility='default' elf-symbol-id='type_troupe_err_t'/>
    <var-decl name='type_troupe_error_count_t' type-id='type-id-947' mangled-name='type_troupe_error_count_t' visibility='default' elf-symbol-id='type_troupe_error_count_t'/>
    <var-decl name='type_troupe_event_kind_t' type-id='type-id-948' mangled-name='type_troupe_event_kind_t' visibility='default' elf-symbol-id='type_troupe_event_kind_t'/>
    <var-decl name='type_troupe_event_t' type-id='type-id-949' mangled-name='type_troupe_event_t' visibility='default' elf-symbol-id='type_troupe_event_t'/>
    <var-decl name='type_troupe_exchange_t' type-id='type-id-950' mangled-name='type_troupe_exchange_t' visibility='default' elf-symbol-id='type_troupe_exchange_t'/>
    <var-decl name='type_troupe_failure_t' type-id='type-id-951' mangled-name='type_troupe_failure_t' visibility='default' elf-symbol-id='type_troupe_failure_t'/>
    <var-decl name='type_troupe_field_t' type-id='type-id-952' mangled-name='type_troupe_field_t' visibility='default' elf-symbol-id='type_troupe_field_t'/>
    <var-decl name='type_troupe_flow_t' type-id='type-id-953' mangled-name='type_troupe_flow_t' visibility='default' elf-symbol-id='type_troupe_flow_t'/>
    <var-decl name='type_troupe_form_t' type-id='type-id-954' mangled-name='type_troupe_form_t' visibility='default' elf-symbol-id='type_troupe_form_t'/>
    <var-decl name='type_troupe_frame_cut_fn' type-id='type-id-955' mangled-name='type_troupe_frame_cut_fn' visibility='default' elf-symbol-id='type_troupe_frame_cut_fn'/>
    <var-decl name='type_troupe_frame_cut_t' type-id='type-id-956' mangled-name='type_troupe_frame_cut_t' visibility='default' elf-symbol-id='type_troupe_frame_cut_t'/>
    <var-decl name='type_troupe_frame_head_fn' type-id='type-id-957' mangled-name='type_troupe_frame_head_fn' visibility='default' elf-symbol-id='type_troupe_frame_head_fn'/>
    <var-decl name='type_troupe_frames_sent_t' type-id='type-id-958' mangled-name='type_troupe_frames_sent_t' visibility='default' elf-symbol-id='type_troupe_frames_sent_t'/>
    <var-decl name='type_troupe_framing_kind_t' type-id='type-id-959' mangled-name='type_troupe_framing_kind_t' visibility='default' elf-symbol-id='type_troupe_framing_kind_t'/>
    <var-decl name='type_troupe_framing_t' type-id='type-id-960' mangled-name='type_troupe_framing_t' visibility='default' elf-symbol-id='type_troupe_framing_t'/>
    <var-decl name='type_troupe_free_fn' type-id='type-id-961' mangled-name='type_troupe_free_fn' visibility='default' elf-symbol-id='type_troupe_free_fn'/>
    <var-decl name='type_troupe_gateway_news_t' type-id='type-id-962' mangled-name='type_troupe_gateway_news_t' visibility='default' elf-symbol-id='type_troupe_gateway_news_t'/>
    <var-decl name='type_troupe_greet_fn' type-id='type-id-963' mangled-name='type_troupe_greet_fn' visibility='default' elf-symbol-id='type_troupe_greet_fn'/>
    <var-decl name='type_troupe_guest_t' type-id='type-id-964' mangled-name='type_troupe_guest_t' visibility='default' elf-symbol-id='type_troupe_guest_t'/>
    <var-decl name='type_troupe_handle_fn' type-id='type-id-965' mangled-name='type_troupe_handle_fn' visibility='default' elf-symbol-id='type_troupe_handle_fn'/>
    <var-decl name='type_troupe_handler_info_t' type-id='type-id-966' mangled-name='type_troupe_handler_info_t' visibility='default' elf-symbol-id='type_troupe_handler_info_t'/>
    <var-decl name='type_troupe_handler_t' type-id='type-id-967' mangled-name='type_troupe_handler_t' visibility='default' elf-symbol-id='type_troupe_handler_t'/>
    <var-decl name='type_troupe_hash_key_fn' type-id='type-id-968' mangled-name='type_troupe_hash_key_fn' visibility='default' elf-symbol-id='type_troupe_hash_key_fn'/>
    <var-decl name='type_troupe_header_t' type-id='type-id-969' mangled-name='type_troupe_header_t' visibility='default' elf-symbol-id='type_troupe_header_t'/>
    <var-decl name='type_troupe_heartbeat_t' type-id='type-id-970' mangled-name='type_troupe_heartbeat_t' visibility='default' elf-symbol-id='type_troupe_heartbeat_t'/>
    <var-decl name='type_troupe_history_event_kind_t' type-id='type-id-971' mangled-name='type_troupe_history_event_kind_t' visibility='default' elf-symbol-id='type_troupe_history_event_kind_t'/>
    <var-decl name='type_troupe_history_event_t' type-id='type-id-972' mangled-name='type_troupe_history_event_t' visibility='default' elf-symbol-id='type_troupe_history_event_t'/>
    <var-decl name='type_troupe_history_options_t' type-id='type-id-973' mangled-name='type_troupe_history_options_t' visibility='default' elf-symbol-id='type_troupe_history_options_t'/>
    <var-decl name='type_troupe_history_position_t' type-id='type-id-974' mangled-name='type_troupe_history_position_t' visibility='default' elf-symbol-id='type_troupe_history_position_t'/>
    <var-decl name='type_troupe_history_retention_t' type-id='type-id-975' mangled-name='type_troupe_history_retention_t' visibility='default' elf-symbol-id='type_troupe_history_retention_t'/>
    <var-decl name='type_troupe_history_stats_t' type-id='type-id-976' mangled-name='type_troupe_history_stats_t' visibility='default' elf-symbol-id='type_troupe_history_stats_t'/>
    <var-decl name='type_troupe_http_file_t' type-id='type-id-977' mangled-name='type_troupe_http_file_t' visibility='default' elf-symbol-id='type_troupe_http_file_t'/>
    <var-decl name='type_troupe_http_request_t' type-id='type-id-978' mangled-name='type_troupe_http_request_t' visibility='default' elf-symbol-id='type_troupe_http_request_t'/>
    <var-decl name='type_troupe_hub_action_fn' type-id='type-id-979' mangled-name='type_troupe_hub_action_fn' visibility='default' elf-symbol-id='type_troupe_hub_action_fn'/>
    <var-decl name='type_troupe_hub_action_t' type-id='type-id-980' mangled-name='type_troupe_hub_action_t' visibility='default' elf-symbol-id='type_troupe_hub_action_t'/>
    <var-decl name='type_troupe_hub_ask_fn' type-id='type-id-981' mangled-name='type_troupe_hub_ask_fn' visibility='default' elf-symbol-id='type_troupe_hub_ask_fn'/>
    <var-decl name='type_troupe_hub_broadcast_t' type-id='type-id-982' mangled-name='type_troupe_hub_broadcast_t' visibility='default' elf-symbol-id='type_troupe_hub_broadcast_t'/>
    <var-decl name='type_troupe_hub_call_kind_t' type-id='type-id-983' mangled-name='type_troupe_hub_call_kind_t' visibility='default' elf-symbol-id='type_troupe_hub_call_kind_t'/>
    <var-decl name='type_troupe_hub_call_t' type-id='type-id-984' mangled-name='type_troupe_hub_call_t' visibility='default' elf-symbol-id='type_troupe_hub_call_t'/>
    <var-decl name='type_troupe_hub_client_info_t' type-id='type-id-985' mangled-name='type_troupe_hub_client_info_t' visibility='default' elf-symbol-id='type_troupe_hub_client_info_t'/>
    <var-decl name='type_troupe_hub_client_options_t' type-id='type-id-986' mangled-name='type_troupe_hub_client_options_t' visibility='default' elf-symbol-id='type_troupe_hub_client_options_t'/>
    <var-decl name='type_troupe_hub_client_state_t' type-id='type-id-987' mangled-name='type_troupe_hub_client_state_t' visibility='default' elf-symbol-id='type_troupe_hub_client_state_t'/>
    <var-decl name='type_troupe_hub_client_t' type-id='type-id-988' mangled-name='type_troupe_hub_client_t' visibility='default' elf-symbol-id='type_troupe_hub_client_t'/>
    <var-decl name='type_troupe_hub_data_t' type-id='type-id-990' mangled-name='type_troupe_hub_data_t' visibility='default' elf-symbol-id='type_troupe_hub_data_t'/>
    <var-decl name='type_troupe_hub_error_t' type-id='type-id-991' mangled-name='type_troupe_hub_error_t' visibility='default' elf-symbol-id='type_troupe_hub_error_t'/>
    <var-decl name='type_troupe_hub_event_kind_t' type-id='type-id-992' mangled-name='type_troupe_hub_event_kind_t' visibility='default' elf-symbol-id='type_troupe_hub_event_kind_t'/>
    <var-decl name='type_troupe_hub_event_t' type-id='type-id-993' mangled-name='type_troupe_hub_event_t' visibility='default' elf-symbol-id='type_troupe_hub_event_t'/>
    <var-decl name='type_troupe_hub_filter_t' type-id='type-id-995' mangled-name='type_troupe_hub_filter_t' visibility='default' elf-symbol-id='type_troupe_hub_filter_t'/>
    <var-decl name='type_troupe_hub_group_rule_t' type-id='type-id-996' mangled-name='type_troupe_hub_group_rule_t' visibility='default' elf-symbol-id='type_troupe_hub_group_rule_t'/>
    <var-decl name='type_troupe_hub_handler_t' type-id='type-id-997' mangled-name='type_troupe_hub_handler_t' visibility='default' elf-symbol-id='type_troupe_hub_handler_t'/>
    <var-decl name='type_troupe_hub_heard_t' type-id='type-id-998' mangled-name='type_troupe_hub_heard_t' visibility='default' elf-symbol-id='type_troupe_hub_heard_t'/>
    <var-decl name='type_troupe_hub_hooks_t' type-id='type-id-999' mangled-name='type_troupe_hub_hooks_t' visibility='default' elf-symbol-id='type_troupe_hub_hooks_t'/>
    <var-decl name='type_troupe_hub_info_t' type-id='type-id-1000' mangled-name='type_troupe_hub_info_t' visibility='default' elf-symbol-id='type_troupe_hub_info_t'/>
    <var-decl name='type_troupe_hub_limits_t' type-id='type-id-1001' mangled-name='type_troupe_hub_limits_t' visibility='default' elf-symbol-id='type_troupe_hub_limits_t'/>
    <var-decl name='type_troupe_hub_member_t' type-id='type-id-1002' mangled-name='type_troupe_hub_member_t' visibility='default' elf-symbol-id='type_troupe_hub_member_t'/>
    <var-decl name='type_troupe_hub_name_t' type-id='type-id-1003' mangled-name='type_troupe_hub_name_t' visibility='default' elf-symbol-id='type_troupe_hub_name_t'/>
    <var-decl name='type_troupe_hub_options_t' type-id='type-id-1004' mangled-name='type_troupe_hub_options_t' visibility='default' elf-symbol-id='type_troupe_hub_options_t'/>
    <var-decl name='type_troupe_hub_phase_t' type-id='type-id-1005' mangled-name='type_troupe_hub_phase_t' visibility='default' elf-symbol-id='type_troupe_hub_phase_t'/>
    <var-decl name='type_troupe_hub_position_t' type-id='type-id-1006' mangled-name='type_troupe_hub_position_t' visibility='default' elf-symbol-id='type_troupe_hub_position_t'/>
    <var-decl name='type_troupe_hub_presence_event_t' type-id='type-id-1007' mangled-name='type_troupe_hub_presence_event_t' visibility='default' elf-symbol-id='type_troupe_hub_presence_event_t'/>
    <var-decl name='type_troupe_hub_presence_info_t' type-id='type-id-1008' mangled-name='type_troupe_hub_presence_info_t' visibility='default' elf-symbol-id='type_troupe_hub_presence_info_t'/>
    <var-decl name='type_troupe_hub_presence_kind_t' type-id='type-id-1009' mangled-name='type_troupe_hub_presence_kind_t' visibility='default' elf-symbol-id='type_troupe_hub_presence_kind_t'/>
    <var-decl name='type_troupe_hub_probe_t' type-id='type-id-1010' mangled-name='type_troupe_hub_probe_t' visibility='default' elf-symbol-id='type_troupe_hub_probe_t'/>
    <var-decl name='type_troupe_hub_receipt_t' type-id='type-id-1012' mangled-name='type_troupe_hub_receipt_t' visibility='default' elf-symbol-id='type_troupe_hub_receipt_t'/>
    <var-decl name='type_troupe_hub_reply_fn' type-id='type-id-1013' mangled-name='type_troupe_hub_reply_fn' visibility='default' elf-symbol-id='type_troupe_hub_reply_fn'/>
    <var-decl name='type_troupe_hub_reply_t' type-id='type-id-1014' mangled-name='type_troupe_hub_reply_t' visibility='default' elf-symbol-id='type_troupe_hub_reply_t'/>
    <var-decl name='type_troupe_hub_request_t' type-id='type-id-1015' mangled-name='type_troupe_hub_request_t' visibility='default' elf-symbol-id='type_troupe_hub_request_t'/>
    <var-decl name='type_troupe_hub_result_t' type-id='type-id-1018' mangled-name='type_troupe_hub_result_t' visibility='default' elf-symbol-id='type_troupe_hub_result_t'/>
    <var-decl name='type_troupe_hub_session_t' type-id='type-id-1019' mangled-name='type_troupe_hub_session_t' visibility='default' elf-symbol-id='type_troupe_hub_session_t'/>
    <var-decl name='type_troupe_hub_t' type-id='type-id-283' mangled-name='type_troupe_hub_t' visibility='default' elf-symbol-id='type_troupe_hub_t'/>
    <var-decl name='type_troupe_hub_target_kind_t' type-id='type-id-1023' mangled-name='type_troupe_hub_target_kind_t' visibility='default' elf-symbol-id='type_troupe_hub_target_kind_t'/>
    <var-decl name='type_troupe_hub_target_t' type-id='type-id-1024' mangled-name='type_troupe_hub_target_t' visibility='default' elf-symbol-id='type_troupe_hub_target_t'/>
    <var-decl name='type_troupe_hub_ticket_t' type-id='type-id-1025' mangled-name='type_troupe_hub_ticket_t' visibility='default' elf-symbol-id='type_troupe_hub_ticket_t'/>
    <var-decl name='type_troupe_inbox_options_t' type-id='type-id-1026' mangled-name='type_troupe_inbox_options_t' visibility='default' elf-symbol-id='type_troupe_inbox_options_t'/>
    <var-decl name='type_troupe_inbox_t' type-id='type-id-1027' mangled-name='type_troupe_inbox_t' visibility='default' elf-symbol-id='type_troupe_inbox_t'/>
    <var-decl name='type_troupe_incoming_t' type-id='type-id-1029' mangled-name='type_troupe_incoming_t' visibility='default' elf-symbol-id='type_troupe_incoming_t'/>
    <var-decl name='type_troupe_instances_t' type-id='type-id-1030' mangled-name='type_troupe_instances_t' visibility='default' elf-symbol-id='type_troupe_instances_t'/>
    <var-decl name='type_troupe_interceptor_t' type-id='type-id-1031' mangled-name='type_troupe_interceptor_t' visibility='default' elf-symbol-id='type_troupe_interceptor_t'/>
    <var-decl name='type_troupe_key_kind_t' type-id='type-id-1032' mangled-name='type_troupe_key_kind_t' visibility='default' elf-symbol-id='type_troupe_key_kind_t'/>
    <var-decl name='type_troupe_key_t' type-id='type-id-1033' mangled-name='type_troupe_key_t' visibility='default' elf-symbol-id='type_troupe_key_t'/>
    <var-decl name='type_troupe_layout_choice_t' type-id='type-id-1034' mangled-name='type_troupe_layout_choice_t' visibility='default' elf-symbol-id='type_troupe_layout_choice_t'/>
    <var-decl name='type_troupe_layout_enum_t' type-id='type-id-1035' mangled-name='type_troupe_layout_enum_t' visibility='default' elf-symbol-id='type_troupe_layout_enum_t'/>
    <var-decl name='type_troupe_layout_field_t' type-id='type-id-1036' mangled-name='type_troupe_layout_field_t' visibility='default' elf-symbol-id='type_troupe_layout_field_t'/>
    <var-decl name='type_troupe_layout_t' type-id='type-id-1037' mangled-name='type_troupe_layout_t' visibility='default' elf-symbol-id='type_troupe_layout_t'/>
    <var-decl name='type_troupe_layout_type_t' type-id='type-id-1038' mangled-name='type_troupe_layout_type_t' visibility='default' elf-symbol-id='type_troupe_layout_type_t'/>
    <var-decl name='type_troupe_letter_t' type-id='type-id-1039' mangled-name='type_troupe_letter_t' visibility='default' elf-symbol-id='type_troupe_letter_t'/>
    <var-decl name='type_troupe_link_change_t' type-id='type-id-1041' mangled-name='type_troupe_link_change_t' visibility='default' elf-symbol-id='type_troupe_link_change_t'/>
    <var-decl name='type_troupe_listener_info_t' type-id='type-id-1042' mangled-name='type_troupe_listener_info_t' visibility='default' elf-symbol-id='type_troupe_listener_info_t'/>
    <var-decl name='type_troupe_listener_options_t' type-id='type-id-1043' mangled-name='type_troupe_listener_options_t' visibility='default' elf-symbol-id='type_troupe_listener_options_t'/>
    <var-decl name='type_troupe_log_field_t' type-id='type-id-1044' mangled-name='type_troupe_log_field_t' visibility='default' elf-symbol-id='type_troupe_log_field_t'/>
    <var-decl name='type_troupe_log_fn' type-id='type-id-1045' mangled-name='type_troupe_log_fn' visibility='default' elf-symbol-id='type_troupe_log_fn'/>
    <var-decl name='type_troupe_log_level_t' type-id='type-id-1046' mangled-name='type_troupe_log_level_t' visibility='default' elf-symbol-id='type_troupe_log_level_t'/>
    <var-decl name='type_troupe_log_record_t' type-id='type-id-1047' mangled-name='type_troupe_log_record_t' visibility='default' elf-symbol-id='type_troupe_log_record_t'/>
    <var-decl name='type_troupe_log_room_t' type-id='type-id-1048' mangled-name='type_troupe_log_room_t' visibility='default' elf-symbol-id='type_troupe_log_room_t'/>
    <var-decl name='type_troupe_member_event_kind_t' type-id='type-id-1049' mangled-name='type_troupe_member_event_kind_t' visibility='default' elf-symbol-id='type_troupe_member_event_kind_t'/>
    <var-decl name='type_troupe_member_event_t' type-id='type-id-1050' mangled-name='type_troupe_member_event_t' visibility='default' elf-symbol-id='type_troupe_member_event_t'/>
    <var-decl name='type_troupe_member_state_t' type-id='type-id-1051' mangled-name='type_troupe_member_state_t' visibility='default' elf-symbol-id='type_troupe_member_state_t'/>
    <var-decl name='type_troupe_member_t' type-id='type-id-1052' mangled-name='type_troupe_member_t' visibility='default' elf-symbol-id='type_troupe_member_t'/>
    <var-decl name='type_troupe_memory_t' type-id='type-id-1053' mangled-name='type_troupe_memory_t' visibility='default' elf-symbol-id='type_troupe_memory_t'/>
    <var-decl name='type_troupe_message_t' type-id='type-id-1054' mangled-name='type_troupe_message_t' visibility='default' elf-symbol-id='type_troupe_message_t'/>
    <var-decl name='type_troupe_method_fn' type-id='type-id-1055' mangled-name='type_troupe_method_fn' visibility='default' elf-symbol-id='type_troupe_method_fn'/>
    <var-decl name='type_troupe_method_stats_fn' type-id='type-id-1056' mangled-name='type_troupe_method_stats_fn' visibility='default' elf-symbol-id='type_troupe_method_stats_fn'/>
    <var-decl name='type_troupe_method_stats_t' type-id='type-id-1057' mangled-name='type_troupe_method_stats_t' visibility='default' elf-symbol-id='type_troupe_method_stats_t'/>
    <var-decl name='type_troupe_method_t' type-id='type-id-1058' mangled-name='type_troupe_method_t' visibility='default' elf-symbol-id='type_troupe_method_t'/>
    <var-decl name='type_troupe_middleware_t' type-id='type-id-1059' mangled-name='type_troupe_middleware_t' visibility='default' elf-symbol-id='type_troupe_middleware_t'/>
    <var-decl name='type_troupe_node_options_t' type-id='type-id-1060' mangled-name='type_troupe_node_options_t' visibility='default' elf-symbol-id='type_troupe_node_options_t'/>
    <var-decl name='type_troupe_node_state_fn' type-id='type-id-1061' mangled-name='type_troupe_node_state_fn' visibility='default' elf-symbol-id='type_troupe_node_state_fn'/>
    <var-decl name='type_troupe_node_state_t' type-id='type-id-1062' mangled-name='type_troupe_node_state_t' visibility='default' elf-symbol-id='type_troupe_node_state_t'/>
    <var-decl name='type_troupe_node_t' type-id='type-id-1063' mangled-name='type_troupe_node_t' visibility='default' elf-symbol-id='type_troupe_node_t'/>
    <var-decl name='type_troupe_outcome_t' type-id='type-id-1067' mangled-name='type_troupe_outcome_t' visibility='default' elf-symbol-id='type_troupe_outcome_t'/>
    <var-decl name='type_troupe_overflow_t' type-id='type-id-1068' mangled-name='type_troupe_overflow_t' visibility='default' elf-symbol-id='type_troupe_overflow_t'/>
    <var-decl name='type_troupe_part_t' type-id='type-id-1069' mangled-name='type_troupe_part_t' visibility='default' elf-symbol-id='type_troupe_part_t'/>
    <var-decl name='type_troupe_permit_fn' type-id='type-id-1070' mangled-name='type_troupe_permit_fn' visibility='default' elf-symbol-id='type_troupe_permit_fn'/>
    <var-decl name='type_troupe_policy_t' type-id='type-id-1071' mangled-name='type_troupe_policy_t' visibility='default' elf-symbol-id='type_troupe_policy_t'/>
    <var-decl name='type_troupe_port_t' type-id='type-id-1072' mangled-name='type_troupe_port_t' visibility='default' elf-symbol-id='type_troupe_port_t'/>
    <var-decl name='type_troupe_problem_t' type-id='type-id-1074' mangled-name='type_troupe_problem_t' visibility='default' elf-symbol-id='type_troupe_problem_t'/>
    <var-decl name='type_troupe_protocol_info_t' type-id='type-id-1075' mangled-name='type_troupe_protocol_info_t' visibility='default' elf-symbol-id='type_troupe_protocol_info_t'/>
    <var-decl name='type_troupe_protocol_options_t' type-id='type-id-1076' mangled-name='type_troupe_protocol_options_t' visibility='default' elf-symbol-id='type_troupe_protocol_options_t'/>
    <var-decl name='type_troupe_protocol_session_t' type-id='type-id-293' mangled-name='type_troupe_protocol_session_t' visibility='default' elf-symbol-id='type_troupe_protocol_session_t'/>
    <var-decl name='type_troupe_protocol_t' type-id='type-id-1077' mangled-name='type_troupe_protocol_t' visibility='default' elf-symbol-id='type_troupe_protocol_t'/>
    <var-decl name='type_troupe_proxy_options_t' type-id='type-id-1079' mangled-name='type_troupe_proxy_options_t' visibility='default' elf-symbol-id='type_troupe_proxy_options_t'/>
    <var-decl name='type_troupe_proxy_stats_fn' type-id='type-id-1080' mangled-name='type_troupe_proxy_stats_fn' visibility='default' elf-symbol-id='type_troupe_proxy_stats_fn'/>
    <var-decl name='type_troupe_proxy_stats_t' type-id='type-id-1081' mangled-name='type_troupe_proxy_stats_t' visibility='default' elf-symbol-id='type_troupe_proxy_stats_t'/>
    <var-decl name='type_troupe_proxy_t' type-id='type-id-368' mangled-name='type_troupe_proxy_t' visibility='default' elf-symbol-id='type_troupe_proxy_t'/>
    <var-decl name='type_troupe_published_t' type-id='type-id-1083' mangled-name='type_troupe_published_t' visibility='default' elf-symbol-id='type_troupe_published_t'/>
    <var-decl name='type_troupe_pubsub_ack_t' type-id='type-id-1084' mangled-name='type_troupe_pubsub_ack_t' visibility='default' elf-symbol-id='type_troupe_pubsub_ack_t'/>
    <var-decl name='type_troupe_pubsub_answer_t' type-id='type-id-1085' mangled-name='type_troupe_pubsub_answer_t' visibility='default' elf-symbol-id='type_troupe_pubsub_answer_t'/>
    <var-decl name='type_troupe_pubsub_stats_t' type-id='type-id-1086' mangled-name='type_troupe_pubsub_stats_t' visibility='default' elf-symbol-id='type_troupe_pubsub_stats_t'/>
    <var-decl name='type_troupe_receive_fn' type-id='type-id-1087' mangled-name='type_troupe_receive_fn' visibility='default' elf-symbol-id='type_troupe_receive_fn'/>
    <var-decl name='type_troupe_redis_options_t' type-id='type-id-1088' mangled-name='type_troupe_redis_options_t' visibility='default' elf-symbol-id='type_troupe_redis_options_t'/>
    <var-decl name='type_troupe_ref_t' type-id='type-id-1089' mangled-name='type_troupe_ref_t' visibility='default' elf-symbol-id='type_troupe_ref_t'/>
    <var-decl name='type_troupe_refuse_fn' type-id='type-id-1090' mangled-name='type_troupe_refuse_fn' visibility='default' elf-symbol-id='type_troupe_refuse_fn'/>
    <var-decl name='type_troupe_reply_fn' type-id='type-id-1091' mangled-name='type_troupe_reply_fn' visibility='default' elf-symbol-id='type_troupe_reply_fn'/>
    <var-decl name='type_troupe_reply_t' type-id='type-id-1092' mangled-name='type_troupe_reply_t' visibility='default' elf-symbol-id='type_troupe_reply_t'/>
    <var-decl name='type_troupe_request_t' type-id='type-id-1093' mangled-name='type_troupe_request_t' visibility='default' elf-symbol-id='type_troupe_request_t'/>
    <var-decl name='type_troupe_result_fn' type-id='type-id-1094' mangled-name='type_troupe_result_fn' visibility='default' elf-symbol-id='type_troupe_result_fn'/>
    <var-decl name='type_troupe_result_t' type-id='type-id-1095' mangled-name='type_troupe_result_t' visibility='default' elf-symbol-id='type_troupe_result_t'/>
    <var-decl name='type_troupe_route_t' type-id='type-id-1096' mangled-name='type_troupe_route_t' visibility='default' elf-symbol-id='type_troupe_route_t'/>
    <var-decl name='type_troupe_router_options_t' type-id='type-id-1097' mangled-name='type_troupe_router_options_t' visibility='default' elf-symbol-id='type_troupe_router_options_t'/>
    <var-decl name='type_troupe_routing_t' type-id='type-id-1098' mangled-name='type_troupe_routing_t' visibility='default' elf-symbol-id='type_troupe_routing_t'/>
    <var-decl name='type_troupe_send_options_t' type-id='type-id-1099' mangled-name='type_troupe_send_options_t' visibility='default' elf-symbol-id='type_troupe_send_options_t'/>
    <var-decl name='type_troupe_servant_t' type-id='type-id-1100' mangled-name='type_troupe_servant_t' visibility='default' elf-symbol-id='type_troupe_servant_t'/>
    <var-decl name='type_troupe_serve_options_t' type-id='type-id-1101' mangled-name='type_troupe_serve_options_t' visibility='default' elf-symbol-id='type_troupe_serve_options_t'/>
    <var-decl name='type_troupe_service_fn' type-id='type-id-1102' mangled-name='type_troupe_service_fn' visibility='default' elf-symbol-id='type_troupe_service_fn'/>
    <var-decl name='type_troupe_service_info_t' type-id='type-id-1103' mangled-name='type_troupe_service_info_t' visibility='default' elf-symbol-id='type_troupe_service_info_t'/>
    <var-decl name='type_troupe_service_t' type-id='type-id-1104' mangled-name='type_troupe_service_t' visibility='default' elf-symbol-id='type_troupe_service_t'/>
    <var-decl name='type_troupe_session_end_t' type-id='type-id-1105' mangled-name='type_troupe_session_end_t' visibility='default' elf-symbol-id='type_troupe_session_end_t'/>
    <var-decl name='type_troupe_session_info_t' type-id='type-id-1106' mangled-name='type_troupe_session_info_t' visibility='default' elf-symbol-id='type_troupe_session_info_t'/>
    <var-decl name='type_troupe_session_options_t' type-id='type-id-1107' mangled-name='type_troupe_session_options_t' visibility='default' elf-symbol-id='type_troupe_session_options_t'/>
    <var-decl name='type_troupe_session_visit_fn' type-id='type-id-1108' mangled-name='type_troupe_session_visit_fn' visibility='default' elf-symbol-id='type_troupe_session_visit_fn'/>
    <var-decl name='type_troupe_signal_kind_t' type-id='type-id-1109' mangled-name='type_troupe_signal_kind_t' visibility='default' elf-symbol-id='type_troupe_signal_kind_t'/>
    <var-decl name='type_troupe_signal_t' type-id='type-id-1110' mangled-name='type_troupe_signal_t' visibility='default' elf-symbol-id='type_troupe_signal_t'/>
    <var-decl name='type_troupe_slot_fn' type-id='type-id-1111' mangled-name='type_troupe_slot_fn' visibility='default' elf-symbol-id='type_troupe_slot_fn'/>
    <var-decl name='type_troupe_slot_t' type-id='type-id-1112' mangled-name='type_troupe_slot_t' visibility='default' elf-symbol-id='type_troupe_slot_t'/>
    <var-decl name='type_troupe_slow_client_t' type-id='type-id-1116' mangled-name='type_troupe_slow_client_t' visibility='default' elf-symbol-id='type_troupe_slow_client_t'/>
    <var-decl name='type_troupe_slow_node_t' type-id='type-id-1117' mangled-name='type_troupe_slow_node_t' visibility='default' elf-symbol-id='type_troupe_slow_node_t'/>
    <var-decl name='type_troupe_slow_t' type-id='type-id-1118' mangled-name='type_troupe_slow_t' visibility='default' elf-symbol-id='type_troupe_slow_t'/>
    <var-decl name='type_troupe_spawn_options_t' type-id='type-id-1119' mangled-name='type_troupe_spawn_options_t' visibility='default' elf-symbol-id='type_troupe_spawn_options_t'/>
    <var-decl name='type_troupe_split_policy_t' type-id='type-id-1120' mangled-name='type_troupe_split_policy_t' visibility='default' elf-symbol-id='type_troupe_split_policy_t'/>
    <var-decl name='type_troupe_spread_t' type-id='type-id-1121' mangled-name='type_troupe_spread_t' visibility='default' elf-symbol-id='type_troupe_spread_t'/>
    <var-decl name='type_troupe_stats_t' type-id='type-id-1122' mangled-name='type_troupe_stats_t' visibility='default' elf-symbol-id='type_troupe_stats_t'/>
    <var-decl name='type_troupe_string_list_t' type-id='type-id-1123' mangled-name='type_troupe_string_list_t' visibility='default' elf-symbol-id='type_troupe_string_list_t'/>
    <var-decl name='type_troupe_subscribe_options_t' type-id='type-id-1124' mangled-name='type_troupe_subscribe_options_t' visibility='default' elf-symbol-id='type_troupe_subscribe_options_t'/>
    <var-decl name='type_troupe_supervision_t' type-id='type-id-1125' mangled-name='type_troupe_supervision_t' visibility='default' elf-symbol-id='type_troupe_supervision_t'/>
    <var-decl name='type_troupe_text_t' type-id='type-id-1126' mangled-name='type_troupe_text_t' visibility='default' elf-symbol-id='type_troupe_text_t'/>
    <var-decl name='type_troupe_tls_client_options_t' type-id='type-id-1127' mangled-name='type_troupe_tls_client_options_t' visibility='default' elf-symbol-id='type_troupe_tls_client_options_t'/>
    <var-decl name='type_troupe_tls_identity_t' type-id='type-id-1128' mangled-name='type_troupe_tls_identity_t' visibility='default' elf-symbol-id='type_troupe_tls_identity_t'/>
    <var-decl name='type_troupe_tls_info_t' type-id='type-id-1129' mangled-name='type_troupe_tls_info_t' visibility='default' elf-symbol-id='type_troupe_tls_info_t'/>
    <var-decl name='type_troupe_tls_options_t' type-id='type-id-1130' mangled-name='type_troupe_tls_options_t' visibility='default' elf-symbol-id='type_troupe_tls_options_t'/>
    <var-decl name='type_troupe_tls_peer_t' type-id='type-id-1131' mangled-name='type_troupe_tls_peer_t' visibility='default' elf-symbol-id='type_troupe_tls_peer_t'/>
    <var-decl name='type_troupe_tls_verify_fn' type-id='type-id-1132' mangled-name='type_troupe_tls_verify_fn' visibility='default' elf-symbol-id='type_troupe_tls_verify_fn'/>
    <var-decl name='type_troupe_tls_verify_t' type-id='type-id-1133' mangled-name='type_troupe_tls_verify_t' visibility='default' elf-symbol-id='type_troupe_tls_verify_t'/>
    <var-decl name='type_troupe_tls_version_t' type-id='type-id-1134' mangled-name='type_troupe_tls_version_t' visibility='default' elf-symbol-id='type_troupe_tls_version_t'/>
    <var-decl name='type_troupe_topic_info_t' type-id='type-id-1135' mangled-name='type_troupe_topic_info_t' visibility='default' elf-symbol-id='type_troupe_topic_info_t'/>
    <var-decl name='type_troupe_topic_options_t' type-id='type-id-1136' mangled-name='type_troupe_topic_options_t' visibility='default' elf-symbol-id='type_troupe_topic_options_t'/>
    <var-decl name='type_troupe_topic_t' type-id='type-id-1137' mangled-name='type_troupe_topic_t' visibility='default' elf-symbol-id='type_troupe_topic_t'/>
    <var-decl name='type_troupe_topic_visit_fn' type-id='type-id-1138' mangled-name='type_troupe_topic_visit_fn' visibility='default' elf-symbol-id='type_troupe_topic_visit_fn'/>
    <var-decl name='type_troupe_traffic_t' type-id='type-id-1139' mangled-name='type_troupe_traffic_t' visibility='default' elf-symbol-id='type_troupe_traffic_t'/>
    <var-decl name='type_troupe_transport_t' type-id='type-id-1140' mangled-name='type_troupe_transport_t' visibility='default' elf-symbol-id='type_troupe_transport_t'/>
    <var-decl name='type_troupe_type_options_t' type-id='type-id-1141' mangled-name='type_troupe_type_options_t' visibility='default' elf-symbol-id='type_troupe_type_options_t'/>
    <var-decl name='type_troupe_type_t' type-id='type-id-1142' mangled-name='type_troupe_type_t' visibility='default' elf-symbol-id='type_troupe_type_t'/>
    <var-decl name='type_troupe_unsent_t' type-id='type-id-1143' mangled-name='type_troupe_unsent_t' visibility='default' elf-symbol-id='type_troupe_unsent_t'/>
    <var-decl name='type_troupe_usher_fn' type-id='type-id-1144' mangled-name='type_troupe_usher_fn' visibility='default' elf-symbol-id='type_troupe_usher_fn'/>
    <var-decl name='type_troupe_value_t' type-id='type-id-1145' mangled-name='type_troupe_value_t' visibility='default' elf-symbol-id='type_troupe_value_t'/>
    <var-decl name='type_troupe_verdict_t' type-id='type-id-1146' mangled-name='type_troupe_verdict_t' visibility='default' elf-symbol-id='type_troupe_verdict_t'/>
    <var-decl name='type_troupe_websocket_info_t' type-id='type-id-1147' mangled-name='type_troupe_websocket_info_t' visibility='default' elf-symbol-id='type_troupe_websocket_info_t'/>
    <var-decl name='type_troupe_websocket_options_t' type-id='type-id-1148' mangled-name='type_troupe_websocket_options_t' visibility='default' elf-symbol-id='type_troupe_websocket_options_t'/>
    <var-decl name='type_troupe_websocket_route_t' type-id='type-id-1149' mangled-name='type_troupe_websocket_route_t' visibility='default' elf-symbol-id='type_troupe_websocket_route_t'/>
    <var-decl name='type_troupe_weigh_fn' type-id='type-id-1150' mangled-name='type_troupe_weigh_fn' visibility='default' elf-symbol-id='type_troupe_weigh_fn'/>
    <var-decl name='type_troupe_work_fn' type-id='type-id-1151' mangled-name='type_troupe_work_fn' visibility='default' elf-symbol-id='type_troupe_work_fn'/>
    <var-decl name='constant_TROUPE_REF_TEXT_SIZE' type-id='type-id-69' mangled-name='constant_TROUPE_REF_TEXT_SIZE' visibility='default' elf-symbol-id='constant_TROUPE_REF_TEXT_SIZE'/>
    <var-decl name='constant_TROUPE_METHOD_ONEWAY' type-id='type-id-62' mangled-name='constant_TROUPE_METHOD_ONEWAY' visibility='default' elf-symbol-id='constant_TROUPE_METHOD_ONEWAY'/>
    <var-decl name='constant_TROUPE_METHOD_IDEMPOTENT' type-id='type-id-61' mangled-name='constant_TROUPE_METHOD_IDEMPOTENT' visibility='default' elf-symbol-id='constant_TROUPE_METHOD_IDEMPOTENT'/>
    <var-decl name='constant_TROUPE_METHOD_STREAM' type-id='type-id-63' mangled-name='constant_TROUPE_METHOD_STREAM' visibility='default' elf-symbol-id='constant_TROUPE_METHOD_STREAM'/>
    <var-decl name='constant_TROUPE_TYPE_BYTES' type-id='type-id-78' mangled-name='constant_TROUPE_TYPE_BYTES' visibility='default' elf-symbol-id='constant_TROUPE_TYPE_BYTES'/>
    <var-decl name='constant_TROUPE_TYPE_TEXT' type-id='type-id-82' mangled-name='constant_TROUPE_TYPE_TEXT' visibility='default' elf-symbol-id='constant_TROUPE_TYPE_TEXT'/>
    <var-decl name='constant_TROUPE_PLACE_DEFAULT' type-id='type-id-65' mangled-name='constant_TROUPE_PLACE_DEFAULT' visibility='default' elf-symbol-id='constant_TROUPE_PLACE_DEFAULT'/>
    <var-decl name='constant_TROUPE_PLACE_SAME' type-id='type-id-67' mangled-name='constant_TROUPE_PLACE_SAME' visibility='default' elf-symbol-id='constant_TROUPE_PLACE_SAME'/>
    <var-decl name='constant_TROUPE_ASK_TIMEOUT_MAX_MS' type-id='type-id-26' mangled-name='constant_TROUPE_ASK_TIMEOUT_MAX_MS' visibility='default' elf-symbol-id='constant_TROUPE_ASK_TIMEOUT_MAX_MS'/>
    <var-decl name='constant_TROUPE_FRAME_SIZE_DEFAULT' type-id='type-id-39' mangled-name='constant_TROUPE_FRAME_SIZE_DEFAULT' visibility='default' elf-symbol-id='constant_TROUPE_FRAME_SIZE_DEFAULT'/>
    <var-decl name='constant_TROUPE_TLS_PATH_SIZE' type-id='type-id-75' mangled-name='constant_TROUPE_TLS_PATH_SIZE' visibility='default' elf-symbol-id='constant_TROUPE_TLS_PATH_SIZE'/>
    <var-decl name='constant_TROUPE_TLS_NAME_SIZE' type-id='type-id-74' mangled-name='constant_TROUPE_TLS_NAME_SIZE' visibility='default' elf-symbol-id='constant_TROUPE_TLS_NAME_SIZE'/>
    <var-decl name='constant_TROUPE_TLS_PROTOCOLS_SIZE' type-id='type-id-76' mangled-name='constant_TROUPE_TLS_PROTOCOLS_SIZE' visibility='default' elf-symbol-id='constant_TROUPE_TLS_PROTOCOLS_SIZE'/>
    <var-decl name='constant_TROUPE_TLS_SUBJECT_SIZE' type-id='type-id-77' mangled-name='constant_TROUPE_TLS_SUBJECT_SIZE' visibility='default' elf-symbol-id='constant_TROUPE_TLS_SUBJECT_SIZE'/>
    <var-decl name='constant_TROUPE_TLS_FINGERPRINT_SIZE' type-id='type-id-73' mangled-name='constant_TROUPE_TLS_FINGERPRINT_SIZE' visibility='default' elf-symbol-id='constant_TROUPE_TLS_FINGERPRINT_SIZE'/>
    <var-decl name='constant_TROUPE_CLIENT_ADDRESS_SIZE' type-id='type-id-31' mangled-name='constant_TROUPE_CLIENT_ADDRESS_SIZE' visibility='default' elf-symbol-id='constant_TROUPE_CLIENT_ADDRESS_SIZE'/>
    <var-decl name='constant_TROUPE_FRAME_FOREVER' type-id='type-id-38' mangled-name='constant_TROUPE_FRAME_FOREVER' visibility='default' elf-symbol-id='constant_TROUPE_FRAME_FOREVER'/>
    <var-decl name='constant_TROUPE_IDLE_FOREVER' type-id='type-id-45' mangled-name='constant_TROUPE_IDLE_FOREVER' visibility='default' elf-symbol-id='constant_TROUPE_IDLE_FOREVER'/>
    <var-decl name='constant_TROUPE_KEEPALIVE_NEVER' type-id='type-id-46' mangled-name='constant_TROUPE_KEEPALIVE_NEVER' visibility='default' elf-symbol-id='constant_TROUPE_KEEPALIVE_NEVER'/>
    <var-decl name='constant_TROUPE_SESSION_ENDS' type-id='type-id-71' mangled-name='constant_TROUPE_SESSION_ENDS' visibility='default' elf-symbol-id='constant_TROUPE_SESSION_ENDS'/>
    <var-decl name='constant_TROUPE_HUB_TIMER_KEY' type-id='type-id-43' mangled-name='constant_TROUPE_HUB_TIMER_KEY' visibility='default' elf-symbol-id='constant_TROUPE_HUB_TIMER_KEY'/>
    <var-decl name='constant_TROUPE_BACKPLANE_GAP_OUTAGE' type-id='type-id-28' mangled-name='constant_TROUPE_BACKPLANE_GAP_OUTAGE' visibility='default' elf-symbol-id='constant_TROUPE_BACKPLANE_GAP_OUTAGE'/>
    <var-decl name='constant_TROUPE_BACKPLANE_GAP_DROPPED' type-id='type-id-27' mangled-name='constant_TROUPE_BACKPLANE_GAP_DROPPED' visibility='default' elf-symbol-id='constant_TROUPE_BACKPLANE_GAP_DROPPED'/>
    <var-decl name='constant_TROUPE_BACKPLANE_GAP_REMOTE' type-id='type-id-29' mangled-name='constant_TROUPE_BACKPLANE_GAP_REMOTE' visibility='default' elf-symbol-id='constant_TROUPE_BACKPLANE_GAP_REMOTE'/>
    <var-decl name='constant_TROUPE_PROBLEM_SIZE' type-id='type-id-68' mangled-name='constant_TROUPE_PROBLEM_SIZE' visibility='default' elf-symbol-id='constant_TROUPE_PROBLEM_SIZE'/>
    <var-decl name='constant_TROUPE_CALL_TIMEOUT_MS' type-id='type-id-30' mangled-name='constant_TROUPE_CALL_TIMEOUT_MS' visibility='default' elf-symbol-id='constant_TROUPE_CALL_TIMEOUT_MS'/>
    <var-decl name='constant_TROUPE_RESULT_ROOM' type-id='type-id-70' mangled-name='constant_TROUPE_RESULT_ROOM' visibility='default' elf-symbol-id='constant_TROUPE_RESULT_ROOM'/>
    <var-decl name='constant_TROUPE_CONNECT_ADDRESS_SIZE' type-id='type-id-32' mangled-name='constant_TROUPE_CONNECT_ADDRESS_SIZE' visibility='default' elf-symbol-id='constant_TROUPE_CONNECT_ADDRESS_SIZE'/>
    <var-decl name='constant_TROUPE_MEMBER_ADDRESS_SIZE' type-id='type-id-57' mangled-name='constant_TROUPE_MEMBER_ADDRESS_SIZE' visibility='default' elf-symbol-id='constant_TROUPE_MEMBER_ADDRESS_SIZE'/>
    <var-decl name='constant_TROUPE_MEMBER_NAME_SIZE' type-id='type-id-59' mangled-name='constant_TROUPE_MEMBER_NAME_SIZE' visibility='default' elf-symbol-id='constant_TROUPE_MEMBER_NAME_SIZE'/>
    <var-decl name='constant_TROUPE_MEMBER_ROLE_SIZE' type-id='type-id-60' mangled-name='constant_TROUPE_MEMBER_ROLE_SIZE' visibility='default' elf-symbol-id='constant_TROUPE_MEMBER_ROLE_SIZE'/>
    <var-decl name='constant_TROUPE_MEMBER_EVENTS_ALL' type-id='type-id-58' mangled-name='constant_TROUPE_MEMBER_EVENTS_ALL' visibility='default' elf-symbol-id='constant_TROUPE_MEMBER_EVENTS_ALL'/>
    <var-decl name='constant_TROUPE_NODE_ADDRESS_SIZE' type-id='type-id-64' mangled-name='constant_TROUPE_NODE_ADDRESS_SIZE' visibility='default' elf-symbol-id='constant_TROUPE_NODE_ADDRESS_SIZE'/>
    <var-decl name='constant_TROUPE_KEY_SIZE' type-id='type-id-47' mangled-name='constant_TROUPE_KEY_SIZE' visibility='default' elf-symbol-id='constant_TROUPE_KEY_SIZE'/>
    <var-decl name='constant_TROUPE_AMPLIFICATION_ANY' type-id='type-id-24' mangled-name='constant_TROUPE_AMPLIFICATION_ANY' visibility='default' elf-symbol-id='constant_TROUPE_AMPLIFICATION_ANY'/>
    <var-decl name='constant_TROUPE_PLACE_NOWHERE' type-id='type-id-66' mangled-name='constant_TROUPE_PLACE_NOWHERE' visibility='default' elf-symbol-id='constant_TROUPE_PLACE_NOWHERE'/>
    <var-decl name='constant_TROUPE_ENDPOINT_IDLE_MS' type-id='type-id-34' mangled-name='constant_TROUPE_ENDPOINT_IDLE_MS' visibility='default' elf-symbol-id='constant_TROUPE_ENDPOINT_IDLE_MS'/>
    <var-decl name='constant_TROUPE_ENDPOINT_FRAME_SIZE' type-id='type-id-33' mangled-name='constant_TROUPE_ENDPOINT_FRAME_SIZE' visibility='default' elf-symbol-id='constant_TROUPE_ENDPOINT_FRAME_SIZE'/>
    <var-decl name='constant_TROUPE_ENDPOINT_NEVER_IDLE' type-id='type-id-35' mangled-name='constant_TROUPE_ENDPOINT_NEVER_IDLE' visibility='default' elf-symbol-id='constant_TROUPE_ENDPOINT_NEVER_IDLE'/>
    <var-decl name='constant_TROUPE_EVENT_TEXT_SIZE' type-id='type-id-37' mangled-name='constant_TROUPE_EVENT_TEXT_SIZE' visibility='default' elf-symbol-id='constant_TROUPE_EVENT_TEXT_SIZE'/>
    <var-decl name='constant_TROUPE_TYPE_EVENT' type-id='type-id-79' mangled-name='constant_TROUPE_TYPE_EVENT' visibility='default' elf-symbol-id='constant_TROUPE_TYPE_EVENT'/>
    <var-decl name='constant_TROUPE_ERROR_CODE_USER' type-id='type-id-36' mangled-name='constant_TROUPE_ERROR_CODE_USER' visibility='default' elf-symbol-id='constant_TROUPE_ERROR_CODE_USER'/>
    <var-decl name='constant_TROUPE_STATE_NEW' type-id='type-id-72' mangled-name='constant_TROUPE_STATE_NEW' visibility='default' elf-symbol-id='constant_TROUPE_STATE_NEW'/>
    <var-decl name='constant_TROUPE_KIND_NIL' type-id='type-id-54' mangled-name='constant_TROUPE_KIND_NIL' visibility='default' elf-symbol-id='constant_TROUPE_KIND_NIL'/>
    <var-decl name='constant_TROUPE_KIND_BOOL' type-id='type-id-49' mangled-name='constant_TROUPE_KIND_BOOL' visibility='default' elf-symbol-id='constant_TROUPE_KIND_BOOL'/>
    <var-decl name='constant_TROUPE_KIND_INTEGER' type-id='type-id-52' mangled-name='constant_TROUPE_KIND_INTEGER' visibility='default' elf-symbol-id='constant_TROUPE_KIND_INTEGER'/>
    <var-decl name='constant_TROUPE_KIND_REAL' type-id='type-id-55' mangled-name='constant_TROUPE_KIND_REAL' visibility='default' elf-symbol-id='constant_TROUPE_KIND_REAL'/>
    <var-decl name='constant_TROUPE_KIND_TEXT' type-id='type-id-56' mangled-name='constant_TROUPE_KIND_TEXT' visibility='default' elf-symbol-id='constant_TROUPE_KIND_TEXT'/>
    <var-decl name='constant_TROUPE_KIND_BYTES' type-id='type-id-50' mangled-name='constant_TROUPE_KIND_BYTES' visibility='default' elf-symbol-id='constant_TROUPE_KIND_BYTES'/>
    <var-decl name='constant_TROUPE_KIND_ARRAY' type-id='type-id-48' mangled-name='constant_TROUPE_KIND_ARRAY' visibility='default' elf-symbol-id='constant_TROUPE_KIND_ARRAY'/>
    <var-decl name='constant_TROUPE_KIND_MAP' type-id='type-id-53' mangled-name='constant_TROUPE_KIND_MAP' visibility='default' elf-symbol-id='constant_TROUPE_KIND_MAP'/>
    <var-decl name='constant_TROUPE_KIND_EXT' type-id='type-id-51' mangled-name='constant_TROUPE_KIND_EXT' visibility='default' elf-symbol-id='constant_TROUPE_KIND_EXT'/>
    <var-decl name='constant_TROUPE_HISTORY_MISSED_UNKNOWN' type-id='type-id-40' mangled-name='constant_TROUPE_HISTORY_MISSED_UNKNOWN' visibility='default' elf-symbol-id='constant_TROUPE_HISTORY_MISSED_UNKNOWN'/>
    <var-decl name='constant_TROUPE_HUB_TOKEN_SIZE' type-id='type-id-44' mangled-name='constant_TROUPE_HUB_TOKEN_SIZE' visibility='default' elf-symbol-id='constant_TROUPE_HUB_TOKEN_SIZE'/>
    <var-decl name='constant_TROUPE_HUB_EPOCH_SIZE' type-id='type-id-42' mangled-name='constant_TROUPE_HUB_EPOCH_SIZE' visibility='default' elf-symbol-id='constant_TROUPE_HUB_EPOCH_SIZE'/>
    <var-decl name='constant_TROUPE_TYPE_PUBLISHED' type-id='type-id-80' mangled-name='constant_TROUPE_TYPE_PUBLISHED' visibility='default' elf-symbol-id='constant_TROUPE_TYPE_PUBLISHED'/>
    <var-decl name='constant_TROUPE_TYPE_PUBSUB_ACK' type-id='type-id-81' mangled-name='constant_TROUPE_TYPE_PUBSUB_ACK' visibility='default' elf-symbol-id='constant_TROUPE_TYPE_PUBSUB_ACK'/>
    <function-type size-in-bits='64' id='type-id-667'>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-867'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-1'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-647'>
      <parameter type-id='type-id-715'/>
      <return type-id='type-id-1'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-649'>
      <parameter type-id='type-id-715'/>
      <parameter type-id='type-id-296'/>
      <parameter type-id='type-id-972'/>
      <return type-id='type-id-1'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-651'>
      <parameter type-id='type-id-715'/>
      <parameter type-id='type-id-138'/>
      <return type-id='type-id-1'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-653'>
      <parameter type-id='type-id-801'/>
      <return type-id='type-id-1'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-654'>
      <parameter type-id='type-id-818'/>
      <parameter type-id='type-id-21'/>
      <return type-id='type-id-1'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-656'>
      <parameter type-id='type-id-834'/>
      <return type-id='type-id-1'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-658'>
      <parameter type-id='type-id-880'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-1'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-659'>
      <parameter type-id='type-id-882'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-1'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-660'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-167'/>
      <return type-id='type-id-1'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-662'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-167'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-1'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-663'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-138'/>
      <return type-id='type-id-1'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-665'>
      <parameter type-id='type-id-1112'/>
      <return type-id='type-id-1'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-668'>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-167'/>
      <parameter type-id='type-id-21'/>
      <return type-id='type-id-1'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1535'>
      <parameter type-id='type-id-715'/>
      <return type-id='type-id-178'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1537'>
      <parameter type-id='type-id-780'/>
      <return type-id='type-id-178'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1539'>
      <parameter type-id='type-id-799'/>
      <return type-id='type-id-178'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1541'>
      <parameter type-id='type-id-726'/>
      <return type-id='type-id-167'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1543'>
      <parameter type-id='type-id-726'/>
      <parameter type-id='type-id-21'/>
      <return type-id='type-id-167'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1545'>
      <parameter type-id='type-id-743'/>
      <parameter type-id='type-id-21'/>
      <return type-id='type-id-167'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1547'>
      <parameter type-id='type-id-748'/>
      <parameter type-id='type-id-21'/>
      <return type-id='type-id-167'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1549'>
      <parameter type-id='type-id-285'/>
      <return type-id='type-id-167'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1551'>
      <parameter type-id='type-id-285'/>
      <parameter type-id='type-id-21'/>
      <return type-id='type-id-167'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1553'>
      <parameter type-id='type-id-853'/>
      <parameter type-id='type-id-21'/>
      <return type-id='type-id-167'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1555'>
      <parameter type-id='type-id-282'/>
      <return type-id='type-id-167'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-672'>
      <return type-id='type-id-21'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-702'>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-333'/>
      <return type-id='type-id-21'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-674'>
      <parameter type-id='type-id-732'/>
      <return type-id='type-id-21'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-676'>
      <parameter type-id='type-id-216'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-333'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-21'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-678'>
      <parameter type-id='type-id-834'/>
      <return type-id='type-id-21'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-680'>
      <parameter type-id='type-id-294'/>
      <return type-id='type-id-21'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-684'>
      <parameter type-id='type-id-177'/>
      <return type-id='type-id-21'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-686'>
      <parameter type-id='type-id-478'/>
      <return type-id='type-id-21'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-688'>
      <parameter type-id='type-id-190'/>
      <return type-id='type-id-21'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-690'>
      <parameter type-id='type-id-326'/>
      <return type-id='type-id-21'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-692'>
      <parameter type-id='type-id-327'/>
      <return type-id='type-id-21'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-694'>
      <parameter type-id='type-id-559'/>
      <return type-id='type-id-21'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-696'>
      <parameter type-id='type-id-561'/>
      <return type-id='type-id-21'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-698'>
      <parameter type-id='type-id-571'/>
      <return type-id='type-id-21'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-700'>
      <parameter type-id='type-id-574'/>
      <return type-id='type-id-21'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-704'>
      <parameter type-id='type-id-388'/>
      <return type-id='type-id-21'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-706'>
      <parameter type-id='type-id-635'/>
      <return type-id='type-id-21'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-682'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-224'/>
      <return type-id='type-id-21'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-729'>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-728'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-759'>
      <parameter type-id='type-id-282'/>
      <return type-id='type-id-285'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-777'>
      <parameter type-id='type-id-793'/>
      <parameter type-id='type-id-296'/>
      <return type-id='type-id-776'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-783'>
      <parameter type-id='type-id-793'/>
      <parameter type-id='type-id-296'/>
      <return type-id='type-id-782'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-790'>
      <parameter type-id='type-id-282'/>
      <return type-id='type-id-284'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-820'>
      <parameter type-id='type-id-811'/>
      <return type-id='type-id-296'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-826'>
      <parameter type-id='type-id-726'/>
      <return type-id='type-id-195'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-831'>
      <parameter type-id='type-id-732'/>
      <return type-id='type-id-830'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1159'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-745'/>
      <return type-id='type-id-407'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1160'>
      <parameter type-id='type-id-333'/>
      <parameter type-id='type-id-333'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1162'>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-333'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1164'>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-1046'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1166'>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-1048'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1168'>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-1089'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1170'>
      <parameter type-id='type-id-715'/>
      <parameter type-id='type-id-333'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1172'>
      <parameter type-id='type-id-732'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-333'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-925'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1174'>
      <parameter type-id='type-id-738'/>
      <parameter type-id='type-id-738'/>
      <parameter type-id='type-id-463'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-920'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1176'>
      <parameter type-id='type-id-738'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-894'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1178'>
      <parameter type-id='type-id-793'/>
      <parameter type-id='type-id-904'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1180'>
      <parameter type-id='type-id-793'/>
      <parameter type-id='type-id-1000'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1182'>
      <parameter type-id='type-id-216'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-1053'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-1074'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1184'>
      <parameter type-id='type-id-216'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-333'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-894'/>
      <parameter type-id='type-id-1074'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1186'>
      <parameter type-id='type-id-216'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-1074'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1188'>
      <parameter type-id='type-id-216'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-1053'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-1074'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1190'>
      <parameter type-id='type-id-216'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-1652'/>
      <parameter type-id='type-id-1074'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1192'>
      <parameter type-id='type-id-216'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-1652'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1194'>
      <parameter type-id='type-id-216'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-894'/>
      <parameter type-id='type-id-1074'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1196'>
      <parameter type-id='type-id-830'/>
      <parameter type-id='type-id-1066'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1198'>
      <parameter type-id='type-id-839'/>
      <parameter type-id='type-id-1078'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1204'>
      <parameter type-id='type-id-294'/>
      <parameter type-id='type-id-350'/>
      <parameter type-id='type-id-966'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1200'>
      <parameter type-id='type-id-294'/>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-293'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-296'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1202'>
      <parameter type-id='type-id-294'/>
      <parameter type-id='type-id-1075'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1206'>
      <parameter type-id='type-id-846'/>
      <parameter type-id='type-id-907'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1208'>
      <parameter type-id='type-id-851'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1210'>
      <parameter type-id='type-id-851'/>
      <parameter type-id='type-id-1095'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1212'>
      <parameter type-id='type-id-851'/>
      <parameter type-id='type-id-1115'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1214'>
      <parameter type-id='type-id-282'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1273'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-178'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1277'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-178'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1279'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-224'/>
      <parameter type-id='type-id-1652'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1281'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-224'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1283'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-224'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-141'/>
      <parameter type-id='type-id-598'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1275'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-910'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1285'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-167'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1287'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-167'/>
      <parameter type-id='type-id-754'/>
      <parameter type-id='type-id-1089'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1289'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-167'/>
      <parameter type-id='type-id-756'/>
      <parameter type-id='type-id-224'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1299'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-361'/>
      <parameter type-id='type-id-224'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1291'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-361'/>
      <parameter type-id='type-id-734'/>
      <parameter type-id='type-id-910'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1293'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-361'/>
      <parameter type-id='type-id-872'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1297'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-361'/>
      <parameter type-id='type-id-172'/>
      <parameter type-id='type-id-138'/>
      <parameter type-id='type-id-910'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1295'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-361'/>
      <parameter type-id='type-id-910'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1301'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-224'/>
      <parameter type-id='type-id-1652'/>
      <parameter type-id='type-id-913'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1303'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-224'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1305'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-224'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-913'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1216'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-1'/>
      <parameter type-id='type-id-224'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1222'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-234'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1224'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-224'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1218'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-857'/>
      <parameter type-id='type-id-224'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1220'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-1089'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1226'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-141'/>
      <parameter type-id='type-id-598'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1228'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-374'/>
      <parameter type-id='type-id-384'/>
      <parameter type-id='type-id-1089'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1230'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-736'/>
      <parameter type-id='type-id-1089'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1232'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-813'/>
      <parameter type-id='type-id-1089'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1234'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-296'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1235'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-836'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1237'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-294'/>
      <parameter type-id='type-id-350'/>
      <parameter type-id='type-id-297'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1239'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-294'/>
      <parameter type-id='type-id-350'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1241'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-294'/>
      <parameter type-id='type-id-350'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-913'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1243'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-851'/>
      <parameter type-id='type-id-602'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1245'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-855'/>
      <parameter type-id='type-id-1089'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1247'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-872'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1271'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-594'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1307'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-643'/>
      <parameter type-id='type-id-477'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1249'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-898'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1251'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-898'/>
      <parameter type-id='type-id-138'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1253'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-898'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1255'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-910'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1257'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-988'/>
      <parameter type-id='type-id-765'/>
      <parameter type-id='type-id-513'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1259'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-283'/>
      <parameter type-id='type-id-763'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1261'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-283'/>
      <parameter type-id='type-id-763'/>
      <parameter type-id='type-id-138'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1263'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-1106'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1265'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-1129'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1267'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-1137'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1269'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-1147'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1309'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-141'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1313'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-138'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1311'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-141'/>
      <parameter type-id='type-id-21'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1315'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-138'/>
      <parameter type-id='type-id-138'/>
      <parameter type-id='type-id-224'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1317'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-138'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1319'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1332'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-481'/>
      <parameter type-id='type-id-479'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1320'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-786'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1321'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-296'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1322'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-849'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1323'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-853'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1324'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-869'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1333'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-190'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1325'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-916'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1326'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1330'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-224'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1328'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-872'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1334'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1335'>
      <parameter type-id='type-id-898'/>
      <parameter type-id='type-id-896'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1337'>
      <parameter type-id='type-id-906'/>
      <parameter type-id='type-id-903'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1338'>
      <parameter type-id='type-id-906'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1339'>
      <parameter type-id='type-id-916'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1341'>
      <parameter type-id='type-id-916'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-167'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1343'>
      <parameter type-id='type-id-916'/>
      <parameter type-id='type-id-216'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1347'>
      <parameter type-id='type-id-916'/>
      <parameter type-id='type-id-190'/>
      <parameter type-id='type-id-21'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1345'>
      <parameter type-id='type-id-916'/>
      <parameter type-id='type-id-942'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1349'>
      <parameter type-id='type-id-916'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1351'>
      <parameter type-id='type-id-926'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1353'>
      <parameter type-id='type-id-927'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1355'>
      <parameter type-id='type-id-926'/>
      <parameter type-id='type-id-403'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1357'>
      <parameter type-id='type-id-926'/>
      <parameter type-id='type-id-21'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1359'>
      <parameter type-id='type-id-926'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1363'>
      <parameter type-id='type-id-926'/>
      <parameter type-id='type-id-468'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-21'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1361'>
      <parameter type-id='type-id-926'/>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-859'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1365'>
      <parameter type-id='type-id-950'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-167'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1367'>
      <parameter type-id='type-id-950'/>
      <parameter type-id='type-id-141'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1369'>
      <parameter type-id='type-id-988'/>
      <parameter type-id='type-id-765'/>
      <parameter type-id='type-id-1014'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1371'>
      <parameter type-id='type-id-988'/>
      <parameter type-id='type-id-765'/>
      <parameter type-id='type-id-534'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1373'>
      <parameter type-id='type-id-988'/>
      <parameter type-id='type-id-985'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1375'>
      <parameter type-id='type-id-988'/>
      <parameter type-id='type-id-141'/>
      <parameter type-id='type-id-994'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1377'>
      <parameter type-id='type-id-1010'/>
      <parameter type-id='type-id-21'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1379'>
      <parameter type-id='type-id-1010'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-141'/>
      <parameter type-id='type-id-998'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1381'>
      <parameter type-id='type-id-1010'/>
      <parameter type-id='type-id-141'/>
      <parameter type-id='type-id-998'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1383'>
      <parameter type-id='type-id-1015'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1392'>
      <parameter type-id='type-id-1015'/>
      <parameter type-id='type-id-234'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1384'>
      <parameter type-id='type-id-1015'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-234'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1386'>
      <parameter type-id='type-id-1015'/>
      <parameter type-id='type-id-284'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1390'>
      <parameter type-id='type-id-1015'/>
      <parameter type-id='type-id-190'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1388'>
      <parameter type-id='type-id-1015'/>
      <parameter type-id='type-id-1025'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1394'>
      <parameter type-id='type-id-1015'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1405'>
      <parameter type-id='type-id-283'/>
      <parameter type-id='type-id-178'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1407'>
      <parameter type-id='type-id-283'/>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-167'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1409'>
      <parameter type-id='type-id-283'/>
      <parameter type-id='type-id-167'/>
      <parameter type-id='type-id-288'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1411'>
      <parameter type-id='type-id-283'/>
      <parameter type-id='type-id-167'/>
      <parameter type-id='type-id-1002'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-894'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1395'>
      <parameter type-id='type-id-283'/>
      <parameter type-id='type-id-763'/>
      <parameter type-id='type-id-141'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1397'>
      <parameter type-id='type-id-283'/>
      <parameter type-id='type-id-284'/>
      <parameter type-id='type-id-1011'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1399'>
      <parameter type-id='type-id-283'/>
      <parameter type-id='type-id-795'/>
      <parameter type-id='type-id-1089'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-894'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1401'>
      <parameter type-id='type-id-283'/>
      <parameter type-id='type-id-813'/>
      <parameter type-id='type-id-1089'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1403'>
      <parameter type-id='type-id-283'/>
      <parameter type-id='type-id-1008'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1413'>
      <parameter type-id='type-id-1027'/>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-224'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-141'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1415'>
      <parameter type-id='type-id-1027'/>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-224'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-141'/>
      <parameter type-id='type-id-1040'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1417'>
      <parameter type-id='type-id-1027'/>
      <parameter type-id='type-id-141'/>
      <parameter type-id='type-id-1040'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1419'>
      <parameter type-id='type-id-1029'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1420'>
      <parameter type-id='type-id-1029'/>
      <parameter type-id='type-id-141'/>
      <parameter type-id='type-id-21'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1422'>
      <parameter type-id='type-id-1029'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-574'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1423'>
      <parameter type-id='type-id-1053'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-1652'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1425'>
      <parameter type-id='type-id-1063'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1489'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-632'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1469'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-320'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1471'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-930'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1473'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-1042'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1475'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-141'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1481'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-141'/>
      <parameter type-id='type-id-614'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1477'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-141'/>
      <parameter type-id='type-id-1042'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1479'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-141'/>
      <parameter type-id='type-id-1139'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1483'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-894'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1485'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-361'/>
      <parameter type-id='type-id-1135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1487'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-361'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-894'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1427'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-403'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1429'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-1'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1431'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-1089'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1433'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-1142'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1435'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-719'/>
      <parameter type-id='type-id-899'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1437'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-374'/>
      <parameter type-id='type-id-384'/>
      <parameter type-id='type-id-1089'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1439'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-736'/>
      <parameter type-id='type-id-1089'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1441'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-740'/>
      <parameter type-id='type-id-1089'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1443'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-767'/>
      <parameter type-id='type-id-989'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1445'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-774'/>
      <parameter type-id='type-id-1022'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1447'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-797'/>
      <parameter type-id='type-id-1028'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1449'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-813'/>
      <parameter type-id='type-id-1089'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1451'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-842'/>
      <parameter type-id='type-id-1082'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1453'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-859'/>
      <parameter type-id='type-id-861'/>
      <parameter type-id='type-id-1089'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1455'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-886'/>
      <parameter type-id='type-id-1142'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1457'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-976'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1459'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-1052'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1461'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-1052'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-894'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1463'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-1073'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1465'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-1086'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1467'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-1142'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1491'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-141'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1495'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-138'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1497'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-138'/>
      <parameter type-id='type-id-1052'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1493'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-141'/>
      <parameter type-id='type-id-1122'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1499'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-884'/>
      <parameter type-id='type-id-1137'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1501'>
      <parameter type-id='type-id-1072'/>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-178'/>
      <parameter type-id='type-id-224'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-141'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1503'>
      <parameter type-id='type-id-1077'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1505'>
      <parameter type-id='type-id-1077'/>
      <parameter type-id='type-id-751'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1507'>
      <parameter type-id='type-id-1077'/>
      <parameter type-id='type-id-215'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1511'>
      <parameter type-id='type-id-1077'/>
      <parameter type-id='type-id-141'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1513'>
      <parameter type-id='type-id-1077'/>
      <parameter type-id='type-id-141'/>
      <parameter type-id='type-id-141'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1509'>
      <parameter type-id='type-id-1077'/>
      <parameter type-id='type-id-343'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-326'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1515'>
      <parameter type-id='type-id-368'/>
      <parameter type-id='type-id-141'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1517'>
      <parameter type-id='type-id-1114'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-141'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1519'>
      <parameter type-id='type-id-1115'/>
      <parameter type-id='type-id-1095'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1521'>
      <parameter type-id='type-id-1112'/>
      <parameter type-id='type-id-141'/>
      <parameter type-id='type-id-1095'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1523'>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1524'>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-333'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1525'>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-748'/>
      <parameter type-id='type-id-1126'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1526'>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-950'/>
      <parameter type-id='type-id-1568'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1527'>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-933'/>
      <parameter type-id='type-id-1074'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1529'>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-1652'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1530'>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-894'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1531'>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-894'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1532'>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-956'/>
      <return type-id='type-id-190'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1533'>
      <parameter type-id='type-id-834'/>
      <return type-id='type-id-571'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1557'>
      <parameter type-id='type-id-1029'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-1568'/>
      <return type-id='type-id-637'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-890'>
      <return type-id='type-id-133'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-892'>
      <parameter type-id='type-id-799'/>
      <return type-id='type-id-133'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-911'>
      <parameter type-id='type-id-910'/>
      <return type-id='type-id-910'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-917'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-481'/>
      <return type-id='type-id-916'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1016'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-542'/>
      <return type-id='type-id-1015'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1020'>
      <parameter type-id='type-id-282'/>
      <return type-id='type-id-283'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1064'>
      <parameter type-id='type-id-715'/>
      <return type-id='type-id-1063'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1558'>
      <parameter type-id='type-id-713'/>
      <parameter type-id='type-id-135'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-141'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1152'>
      <parameter type-id='type-id-715'/>
      <return type-id='type-id-135'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1559'>
      <parameter type-id='type-id-715'/>
      <return type-id='type-id-141'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1154'>
      <parameter type-id='type-id-715'/>
      <parameter type-id='type-id-1089'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-135'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1561'>
      <parameter type-id='type-id-726'/>
      <return type-id='type-id-141'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1156'>
      <parameter type-id='type-id-816'/>
      <parameter type-id='type-id-333'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-135'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1563'>
      <parameter type-id='type-id-296'/>
      <return type-id='type-id-138'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1564'>
      <parameter type-id='type-id-834'/>
      <return type-id='type-id-138'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1158'>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-135'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1566'>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-138'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1569'>
      <parameter type-id='type-id-788'/>
      <parameter type-id='type-id-1018'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1570'>
      <parameter type-id='type-id-816'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1571'>
      <parameter type-id='type-id-282'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1574'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-178'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1573'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-721'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1576'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1577'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-190'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1578'>
      <parameter type-id='type-id-899'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1580'>
      <parameter type-id='type-id-903'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1581'>
      <parameter type-id='type-id-903'/>
      <parameter type-id='type-id-21'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1582'>
      <parameter type-id='type-id-903'/>
      <parameter type-id='type-id-138'/>
      <parameter type-id='type-id-21'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1583'>
      <parameter type-id='type-id-903'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-135'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1584'>
      <parameter type-id='type-id-906'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1585'>
      <parameter type-id='type-id-907'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1587'>
      <parameter type-id='type-id-913'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1589'>
      <parameter type-id='type-id-927'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1591'>
      <parameter type-id='type-id-933'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1593'>
      <parameter type-id='type-id-988'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1595'>
      <parameter type-id='type-id-989'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1597'>
      <parameter type-id='type-id-994'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1599'>
      <parameter type-id='type-id-1011'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1601'>
      <parameter type-id='type-id-1014'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1603'>
      <parameter type-id='type-id-1028'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1605'>
      <parameter type-id='type-id-1029'/>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-138'/>
      <parameter type-id='type-id-574'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1606'>
      <parameter type-id='type-id-1040'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1608'>
      <parameter type-id='type-id-1053'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1610'>
      <parameter type-id='type-id-1066'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1616'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-571'/>
      <parameter type-id='type-id-190'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1612'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-1137'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1614'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-565'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1617'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-586'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1619'>
      <parameter type-id='type-id-1063'/>
      <parameter type-id='type-id-609'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1621'>
      <parameter type-id='type-id-1073'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1623'>
      <parameter type-id='type-id-1072'/>
      <parameter type-id='type-id-178'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1625'>
      <parameter type-id='type-id-1078'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1627'>
      <parameter type-id='type-id-1082'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1629'>
      <parameter type-id='type-id-1095'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1631'>
      <parameter type-id='type-id-1115'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1633'>
      <parameter type-id='type-id-1115'/>
      <parameter type-id='type-id-617'/>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1635'>
      <parameter type-id='type-id-158'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1636'>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-743'/>
      <parameter type-id='type-id-138'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1637'>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-769'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1638'>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-786'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1639'>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-824'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1640'>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-844'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1641'>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-853'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1642'>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-863'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1643'>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-464'/>
      <parameter type-id='type-id-21'/>
      <parameter type-id='type-id-21'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1644'>
      <parameter type-id='type-id-158'/>
      <parameter type-id='type-id-141'/>
      <return type-id='type-id-1645'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1646'>
      <parameter type-id='type-id-726'/>
      <return type-id='type-id-158'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1648'>
      <parameter type-id='type-id-282'/>
      <return type-id='type-id-158'/>
    </function-type>
    <function-type size-in-bits='64' id='type-id-1650'>
      <parameter type-id='type-id-282'/>
      <parameter type-id='type-id-717'/>
      <parameter type-id='type-id-946'/>
      <return type-id='type-id-158'/>
    </function-type>
  </abi-instr>
</abi-corpus>
